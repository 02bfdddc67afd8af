package io.mainstay.keyspace.api;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;

/// The commands of one connection. They take effect, and their callbacks run, in call order.
///
/// Confined to the connection's event loop, which also runs all callbacks, possibly before the call
/// returns. Setters and getters refer to the next command, not to those that are pending.
public interface KeyspaceSession {

    interface Listener {
        /// @param pattern the pattern that matched, if `kind` is `PATTERN`
        void onMessage(
                SubscriptionKind kind, byte @Nullable [] pattern, byte[] channel, byte[] message);

        /// Reports that the subscriber has missed messages. The connection must be closed.
        void onMessagesLost(String reason);

        /// Reports that tracked keys have changed.
        ///
        /// @param keys empty if any key may have
        default void onInvalidated(List<Bytes> keys) {}

        /// Reports the commands that a request's scripts have run, just before its reply.
        default void onScriptCalls(List<ScriptCall> calls) {}

        /// Called when [#hasCapacity] has returned false and should be checked again.
        void onCapacity();

        /// Reports that a command has begun to wait; see [#isBlocked].
        default void onBlocked() {}

        /// Runs `send`, which replies with popped elements.
        ///
        /// @param done called once, with false only if the client cannot have received the reply
        default void deliver(Runnable send, Consumer<Boolean> done) {
            done.accept(true);
            send.run();
        }

        default SlotRedirector redirector() {
            return SlotRedirector.NONE;
        }

        /// Whether the connection takes more replies. After false, it must call [#resume].
        default boolean isWritable() {
            return true;
        }
    }

    /// Runs a command of the keyspace, or `SELECT`, `MULTI`, `EXEC`, `DISCARD`, `WATCH` or `UNWATCH`.
    /// An unknown command or a wrong number of arguments gets its error.
    ///
    /// @param arguments the name and its arguments; not modified afterwards
    void execute(byte[][] arguments, Consumer<Reply> done);

    /// Runs a command of the head in order. Within `MULTI` it is queued, and runs after the
    /// transaction has been applied.
    void executeLocal(Supplier<Reply> command, Consumer<Reply> done);

    /// Replies with an error in order, and makes an open transaction fail.
    void reject(Reply error, Consumer<Reply> done);

    /// Runs a step in order, once this node has applied every acknowledged write.
    void whenCurrent(Runnable step, Consumer<Reply> failed);

    /// Like [#whenCurrent], and makes the subscribers of the [#description] current too. Within `MULTI`
    /// they stay available to the transaction.
    void whenSubscribersAreKnown(Runnable step, Consumer<Reply> failed);

    /// Call from [#whenCurrent].
    NamespaceDescription description();

    /// Sets `notify-keyspace-events` of the namespace in order; the reply is `OK` or an error.
    void setKeyspaceEvents(String flags, Consumer<Reply> done);

    /// Subscribes at once, and returns false if this node has no room for it. Call from
    /// [#whenCurrent], so that no earlier message arrives.
    boolean subscribe(SubscriptionKind kind, byte[] name);

    void unsubscribe(SubscriptionKind kind, byte[] name);

    /// Calls `done` with `OK` once all nodes count the session's subscriptions, or with an error. No
    /// message arrives until then.
    void replicateSubscriptions(Consumer<Reply> done);

    /// Starts, changes or with null ends the invalidations. Returns false if this node has no room
    /// for the prefixes. Start them from [#whenCurrent], and await [#replicateSubscriptions].
    boolean setTracking(@Nullable TrackingOptions options);

    /// Sets whether the client caches what it reads, while tracking is on.
    void setCachesReads(boolean cachesReads);

    /// Sets whether reads count as a use of their keys.
    void setTouchesKeys(boolean touchesKeys);

    /// Rejects writes, also in scripts and transactions.
    void setReadOnly(boolean isReadOnly);

    /// Returns the size of the commands after `MULTI`. Any thread, where it may be stale.
    long transactionBytes();

    void setResp3(boolean isResp3);

    /// Returns the database of the commands that have started.
    int database();

    boolean isInTransaction();

    boolean isBlocked();

    /// Ends a blocking command, and returns whether there was one.
    ///
    /// @param error its reply; null for the reply of a timeout
    boolean unblock(@Nullable Reply error);

    /// Whether the connection may send another command; see [Listener#onCapacity].
    boolean hasCapacity();

    /// See [Listener#isWritable].
    void resume();

    /// Drops subscriptions and blocking commands. No callback runs afterwards, but writes that do
    /// not follow a blocking command are still applied.
    void close();
}
