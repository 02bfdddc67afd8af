package io.mainstay.keyspace.service;

import io.mainstay.keyspace.api.NamespaceDescription;
import io.mainstay.keyspace.api.Reply;
import io.mainstay.keyspace.api.SubscriptionKind;
import io.mainstay.keyspace.api.TrackingOptions;

import org.jspecify.annotations.Nullable;

import java.util.function.Consumer;

/// Runs the operations of a [ClientSession] in order. The other methods are those of [KeyspaceSession].
/// Confined to the session's event loop.
interface SessionBackend {
    void add(SessionOperation operation);

    /// Returns the description for the reply to a [ShardRequest.Describe].
    NamespaceDescription descriptionOf(Reply described);

    boolean subscribe(SubscriptionKind kind, byte[] name);

    void unsubscribe(SubscriptionKind kind, byte[] name);

    void replicateSubscriptions(Consumer<Reply> done);

    boolean setTracking(@Nullable TrackingOptions options);

    int database();

    boolean isBlocked();

    boolean unblock(@Nullable Reply error);

    boolean hasCapacity();

    void resume();

    void close();
}
