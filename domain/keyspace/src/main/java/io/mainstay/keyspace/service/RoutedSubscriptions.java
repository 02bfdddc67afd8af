package io.mainstay.keyspace.service;

import io.mainstay.keyspace.api.Bytes;
import io.mainstay.keyspace.api.KeyspaceSession;
import io.mainstay.keyspace.api.Reply;
import io.mainstay.keyspace.api.SubscriptionKind;
import io.mainstay.keyspace.api.TrackingOptions;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;

/// The subscriptions and the tracking of a [RoutingSession]. Its shards hold them, so they end with any
/// link. Confined to the event loop.
final class RoutedSubscriptions {
    private static final int ITEM_BYTES = 64;

    private final KeyspaceSession.Listener listener;
    private final List<ShardRequest.SubscriptionChange> changes = new ArrayList<>(0);
    private @Nullable TrackingOptions tracking;
    private boolean isActive;
    private boolean isClosed;

    RoutedSubscriptions(KeyspaceSession.Listener listener) {
        this.listener = listener;
    }

    boolean isActive() {
        return isActive;
    }

    void change(SubscriptionKind kind, byte[] name, boolean subscribes) {
        changes.add(new ShardRequest.SubscriptionChange(kind, name, subscribes));
    }

    /// Returns whether the options have changed.
    boolean setTracking(@Nullable TrackingOptions options) {
        boolean hasChanged = !Objects.equals(tracking, options);
        tracking = options;
        return hasChanged;
    }

    /// Returns the operation that sends the changes to the shards. If it fails, the shards may differ.
    SessionOperation takeChanges(Consumer<Reply> done) {
        var request = new ShardRequest.Listen(List.copyOf(changes), tracking);
        long bytes = changes.stream().mapToLong(change -> ITEM_BYTES + change.name().length).sum();
        changes.clear();
        return SessionOperation.ofRequest(
                _ -> request,
                bytes,
                reply -> {
                    if (reply instanceof Reply.Failure(String message)) {
                        done.accept(reply);
                        push(new ShardEvent.MessagesLost(message));
                    } else {
                        isActive = reply.equals(Reply.ONE);
                        done.accept(Reply.OK);
                    }
                });
    }

    static long bytesOf(ShardEvent event) {
        return switch (event) {
            case ShardEvent.Message message ->
                    (long) ITEM_BYTES + message.channel().length + message.payload().length;
            case ShardEvent.Invalidated(List<Bytes> keys) ->
                    ITEM_BYTES
                            + keys.stream().mapToLong(key -> ITEM_BYTES + key.array().length).sum();
            default -> ITEM_BYTES;
        };
    }

    void push(ShardEvent event) {
        if (isClosed) {
            return;
        }
        if (event instanceof ShardEvent.Message message) {
            listener.onMessage(
                    message.kind(), message.pattern(), message.channel(), message.payload());
        } else if (event instanceof ShardEvent.Invalidated(List<Bytes> keys)) {
            listener.onInvalidated(keys);
        } else if (event instanceof ShardEvent.MessagesLost(String reason)) {
            close();
            listener.onMessagesLost(reason);
        }
    }

    void onLinkEnded() {
        if (isActive) {
            push(
                    new ShardEvent.MessagesLost(
                            "the keys of its namespace have moved, or their node is unreachable"));
        }
    }

    void close() {
        isClosed = true;
    }
}
