package io.mainstay.keyspace.service;

import io.mainstay.common.codec.CodedBy;
import io.mainstay.common.codec.Encoded;
import io.mainstay.common.codec.FieldCodec;
import io.mainstay.common.codec.Since;
import io.mainstay.common.codec.Tag;
import io.mainstay.kernel.group.FormatLevel;
import io.mainstay.keyspace.api.Bytes;
import io.mainstay.keyspace.api.Reply;
import io.mainstay.keyspace.api.SubscriptionKind;
import io.mainstay.keyspace.command.KeyspaceCommand.Invocation;

import org.jspecify.annotations.Nullable;

import java.util.List;

/// A message from a [ShardSession] to its [RoutingSession].
@Encoded
@Since(FormatLevel.V0_4)
sealed interface ShardEvent {
    FieldCodec<ShardEvent> CODEC = FieldCodec.of(ShardEvent.class);

    /// See [io.mainstay.keyspace.api.ScriptCall].
    record Call(int script, int database, Invocation invocation) {}

    /// @param database the one that a successful transaction leaves selected
    /// @param hasElements whether it needs a [ShardRequest.Delivered]
    @Tag(1)
    record Replied(
            @CodedBy(ReplyCodec.class) Reply reply,
            int database,
            boolean hasElements,
            List<Call> scriptCalls)
            implements ShardEvent {}

    @Tag(2)
    record Blocked(Invocation retry) implements ShardEvent {}

    /// Precedes popped elements, so that they return if the client's node has failed during the wait.
    @Tag(3)
    record Offer() implements ShardEvent {}

    @Tag(4)
    record Message(SubscriptionKind kind, byte @Nullable [] pattern, byte[] channel, byte[] payload)
            implements ShardEvent {}

    @Tag(5)
    record Invalidated(List<Bytes> keys) implements ShardEvent {}

    @Tag(6)
    record MessagesLost(String reason) implements ShardEvent {}

    /// The last event: the keys or the replica have moved, or the link has failed.
    ///
    /// @param isInDoubt whether requests without a reply may have had an effect
    @Tag(7)
    record Ended(boolean isInDoubt) implements ShardEvent {}
}
