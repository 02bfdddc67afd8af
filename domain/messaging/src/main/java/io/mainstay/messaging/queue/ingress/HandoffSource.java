package io.mainstay.messaging.queue.ingress;

import io.mainstay.messaging.api.QueueView;

/// The stored message that a handoff moves. See
/// [io.mainstay.messaging.queue.command.QueueCommand.BeginHandoff] for `key` and `detail`.
///
/// @param queue a queue, or the internal queue of a delayed exchange
public record HandoffSource(QueueView queue, long key, long detail) {}
