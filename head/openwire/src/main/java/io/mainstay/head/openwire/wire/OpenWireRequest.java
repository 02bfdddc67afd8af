package io.mainstay.head.openwire.wire;

import io.mainstay.messaging.api.JmsDestination;
import io.mainstay.messaging.api.XaId;

import org.jspecify.annotations.Nullable;

import java.util.Map;

/// A command from a client.
///
/// @param id the correlation id of the response
public record OpenWireRequest(int id, boolean needsResponse, Command command) {

    /// The transaction of a command that is in none. Clients number theirs from 1.
    public static final long NO_TRANSACTION = -1;

    /// Returns the number that stands for an XA branch. It is below [#NO_TRANSACTION].
    public static long transactionOf(XaId xid) {
        return (xid.digestIn("") | Long.MIN_VALUE) & ~1L;
    }

    public sealed interface Command {}

    public record WireFormatInfo(int version, Map<String, Object> options) implements Command {}

    /// @param faultTolerant whether the client uses `failover:`
    /// @param reconnect whether it goes on to restore the state of an earlier socket
    public record ConnectionInfo(
            String connectionId,
            @Nullable String clientId,
            @Nullable String user,
            @Nullable String password,
            boolean faultTolerant,
            boolean reconnect)
            implements Command {

        /// Omits the password.
        @Override
        public String toString() {
            return "ConnectionInfo " + connectionId;
        }
    }

    public record SessionInfo(long session) implements Command {}

    public record ProducerInfo(OpenWireId id, @Nullable JmsDestination destination, int windowBytes)
            implements Command {}

    /// @param subscription the name of a durable subscription
    public record ConsumerInfo(
            OpenWireId id,
            boolean browser,
            JmsDestination destination,
            int prefetch,
            @Nullable String selector,
            @Nullable String subscription,
            boolean noLocal,
            boolean exclusive,
            boolean retroactive,
            int priority)
            implements Command {}

    public record ConsumerControl(OpenWireId consumer, int prefetch) implements Command {}

    /// @param timeoutMs 0 to wait forever, negative not to wait
    public record MessagePull(OpenWireId consumer, long timeoutMs) implements Command {}

    public record Send(long transaction, OpenWireMessage message) implements Command {}

    /// A message that was not decoded, because of its type or size.
    ///
    /// @param windowBytes at least its [OpenWireMessage#windowBytes]
    public record RejectedSend(
            @Nullable OpenWireId producer, int windowBytes, long transaction, String reason)
            implements Command {}

    public record MessageAck(
            long transaction,
            OpenWireId consumer,
            AckType type,
            @Nullable OpenWireMessageId first,
            OpenWireMessageId last,
            int count,
            @Nullable String poisonCause)
            implements Command {}

    public enum AckType {
        /// The application has received the messages, which frees the prefetch window.
        DELIVERED,
        POISON,
        STANDARD,
        /// The client redelivers the messages itself.
        REDELIVERED,
        INDIVIDUAL,
        EXPIRED
    }

    public record Begin(long transaction) implements Command {}

    public record Commit(long transaction) implements Command {}

    public record Rollback(long transaction) implements Command {}

    public record Xa(XaOperation operation, XaId xid) implements Command {}

    public enum XaOperation {
        START,
        END,
        PREPARE,
        COMMIT_ONE_PHASE,
        COMMIT_TWO_PHASE,
        ROLLBACK,
        FORGET
    }

    public record XaRecover() implements Command {}

    public record DestinationInfo(JmsDestination destination, boolean remove) implements Command {}

    public record RemoveSubscription(String name) implements Command {}

    /// @param lastDelivered the dispatch number of the last message that the application received
    public record RemoveConsumer(OpenWireId id, long lastDelivered) implements Command {}

    public record RemoveSession(long session, long lastDelivered) implements Command {}

    public record RemoveConnection(long lastDelivered) implements Command {}

    public record RemoveProducer(OpenWireId id) implements Command {}

    /// Sent before a reconnect's [ConnectionInfo], which says the same.
    public record ConnectionControl() implements Command {}

    public record KeepAlive() implements Command {}

    public record Shutdown() implements Command {}

    public record Unsupported(String feature) implements Command {}
}
