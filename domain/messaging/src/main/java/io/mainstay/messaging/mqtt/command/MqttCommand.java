package io.mainstay.messaging.mqtt.command;

import java.util.List;

/// A command of the MQTT state machine. Each is safe to repeat.
public sealed interface MqttCommand {
    /// @param connection unique within the node's lease
    record Operation(long connection, SessionChange change) {}

    /// The changes of one node's connections. It also renews the node's lease.
    ///
    /// @param lease a random number
    /// @param number counts from 1. The first batch is empty, and ends the node's previous lease
    /// @param limitBytes the node's `mqtt.max-state-bytes`
    record Batch(int node, long lease, long number, long limitBytes, List<Operation> operations)
            implements MqttCommand {}

    /// Ends a lease, unless it has had a batch after `number`.
    record ExpireLease(int node, long lease, long number) implements MqttCommand {}

    /// Publishes the wills that are due, and removes expired sessions and retained messages.
    record ExpireDue() implements MqttCommand {}

    /// Removes messages from the outbox.
    ///
    /// @param rejected those of `sequences` that a full queue has rejected
    record Forwarded(List<Long> sequences, List<Long> rejected) implements MqttCommand {}

    record DropVhost(VhostId vhost) implements MqttCommand {}

    /// Forgets which messages were staged, because restored queues may reuse their sequences.
    record ClearClaims() implements MqttCommand {}
}
