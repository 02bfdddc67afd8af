package io.mainstay.topics.share;

/// A record that a share group will not deliver again and that is not in its dead letter topic yet.
///
/// @param deliveryCount the number of times that it was delivered
/// @param rejected true if a member rejected it; false if it reached the delivery limit
public record DeadRecord(long offset, int deliveryCount, boolean rejected) {}
