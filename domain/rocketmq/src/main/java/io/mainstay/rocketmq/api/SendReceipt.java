package io.mainstay.rocketmq.api;

/// The place of messages that are durable on a majority of replicas.
///
/// @param offset of the first message; 0 if it is held
/// @param id of the first message; the others follow consecutively
/// @param dueMs the delivery time of a delayed message, otherwise 0
public record SendReceipt(int queue, long offset, long id, long dueMs) {}
