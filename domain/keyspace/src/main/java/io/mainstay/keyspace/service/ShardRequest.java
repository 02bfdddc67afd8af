package io.mainstay.keyspace.service;

import io.mainstay.common.codec.Encoded;
import io.mainstay.common.codec.FieldCodec;
import io.mainstay.common.codec.Since;
import io.mainstay.common.codec.Tag;
import io.mainstay.kernel.group.FormatLevel;
import io.mainstay.keyspace.api.SubscriptionKind;
import io.mainstay.keyspace.api.TrackingOptions;
import io.mainstay.keyspace.command.KeyspaceCommand;

import org.jspecify.annotations.Nullable;

import java.util.List;

/// A message from a [RoutingSession] to a [ShardSession]. All but the [Signal]s get a reply, in order.
@Encoded
@Since(FormatLevel.V0_4)
sealed interface ShardRequest {
    FieldCodec<ShardRequest> CODEC = FieldCodec.of(ShardRequest.class);

    /// See the fields of [SessionOperation].
    @Tag(1)
    record Run(
            int slot,
            boolean touchesKeys,
            boolean isCached,
            long waitedMs,
            KeyspaceCommand.OnNamespace command)
            implements ShardRequest {}

    /// The reply has the database, and then a token for each key.
    @Tag(2)
    record Watch(int database, List<byte[]> keys) implements ShardRequest {}

    @Tag(3)
    record IdleTime(int database, byte[] key) implements ShardRequest {}

    /// The reply is a [CopiedDescription].
    @Tag(4)
    record Describe(boolean withSubscribers) implements ShardRequest {}

    record SubscriptionChange(SubscriptionKind kind, byte[] name, boolean subscribes) {}

    /// Changes subscriptions and tracking. The reply is 1 if the session has either afterwards, else 0.
    @Tag(5)
    record Listen(List<SubscriptionChange> changes, @Nullable TrackingOptions tracking)
            implements ShardRequest {}

    sealed interface Signal extends ShardRequest {}

    /// The first message to another node.
    @Tag(6)
    record Open(int group, String namespace, long epoch) implements Signal {}

    /// @param error null for the reply of a timeout
    @Tag(7)
    record Unblock(@Nullable String error) implements Signal {}

    /// Responds to a [ShardEvent.Offer].
    @Tag(8)
    record Accept() implements Signal {}

    /// @param isSent false if the popped elements must return to their key
    @Tag(9)
    record Delivered(boolean isSent) implements Signal {}

    /// Reports that the client's connection has taken this many bytes of events.
    @Tag(10)
    record Credit(long bytes) implements Signal {}

    @Tag(11)
    record Close() implements Signal {}
}
