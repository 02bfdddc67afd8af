package io.mainstay.messaging.mqtt.command;

import io.mainstay.common.codec.Encoded;
import io.mainstay.common.codec.FieldCodec;
import io.mainstay.common.codec.Since;
import io.mainstay.common.codec.Tag;
import io.mainstay.kernel.group.FormatLevel;

import java.util.List;

/// A command of the MQTT state machine. Each is safe to repeat, except an operator's deletions.
@Encoded
@Since(MqttCommand.LEVEL)
public sealed interface MqttCommand {

    /// The format level of the first of these commands.
    int LEVEL = FormatLevel.V0_3;

    FieldCodec<MqttCommand> CODEC = FieldCodec.of(MqttCommand.class);

    /// @param connection unique within the node's lease
    record Operation(long connection, SessionChange change) {}

    /// The changes of one node's connections. It also renews the node's lease.
    ///
    /// @param lease a random number
    /// @param number counts from 1. The first batch is empty, and ends the node's previous lease
    /// @param limitBytes the node's `mqtt.max-state-bytes`
    @Tag(1)
    record Batch(int node, long lease, long number, long limitBytes, List<Operation> operations)
            implements MqttCommand {}

    /// Ends a lease, unless it has had a batch after `number`.
    @Tag(2)
    record ExpireLease(int node, long lease, long number) implements MqttCommand {}

    /// Publishes the wills that are due, and removes expired sessions and retained messages.
    @Tag(3)
    record ExpireDue() implements MqttCommand {}

    /// Removes messages from the outbox.
    ///
    /// @param rejected those of `sequences` that a full queue has rejected
    @Tag(4)
    record Forwarded(List<Long> sequences, List<Long> rejected) implements MqttCommand {}

    @Tag(5)
    record DropVhost(VhostId vhost) implements MqttCommand {}

    /// Forgets which messages were staged, because restored queues may reuse their sequences.
    @Tag(6)
    record ClearClaims() implements MqttCommand {}

    /// Ends a session for an operator. The reply has one result, `OK` or `NOT_FOUND`.
    @Tag(7)
    @Since(FormatLevel.V0_4)
    record DeleteSession(VhostId vhost, String clientId) implements MqttCommand {}

    /// Removes a retained message for an operator. The reply is like that of [DeleteSession].
    @Tag(8)
    @Since(FormatLevel.V0_4)
    record DeleteRetained(VhostId vhost, String topic) implements MqttCommand {}

    /// Whether sessions may refer to messages in the command.
    default boolean staysInLog() {
        return this instanceof Batch batch
                && batch.operations().stream()
                        .anyMatch(
                                each ->
                                        each.change() instanceof SessionChange.Stage stage
                                                && stage.staysInLog());
    }
}
