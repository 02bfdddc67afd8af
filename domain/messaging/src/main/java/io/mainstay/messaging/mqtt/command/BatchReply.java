package io.mainstay.messaging.mqtt.command;

import io.mainstay.common.codec.Encoded;
import io.mainstay.common.codec.FieldCodec;

import java.util.List;

/// The reply to a [MqttCommand.Batch].
///
/// @param isFenced whether the lease has ended, and with it all its connections
/// @param evicted the node's connections whose sessions were taken over since its previous batch.
///     The number is negated if an operator deleted the session
@Encoded
public record BatchReply(boolean isFenced, List<ChangeResult> results, List<Long> evicted) {

    public static final FieldCodec<BatchReply> CODEC = FieldCodec.of(BatchReply.class);

    public static final BatchReply EMPTY = new BatchReply(false, List.of(), List.of());
    public static final BatchReply FENCED = new BatchReply(true, List.of(), List.of());

    /// Returns the reply to a deletion.
    public static BatchReply ofDeletion(boolean existed) {
        return new BatchReply(
                false,
                List.of(existed ? ChangeResult.OK : ChangeResult.of(ChangeResult.Status.NOT_FOUND)),
                List.of());
    }
}
