package io.mainstay.messaging.mqtt.command;

import io.mainstay.messaging.message.MqttApplicationMessage;

import org.jspecify.annotations.Nullable;

import java.util.List;

/// A change that a connection makes to its session. The comments name the values of its [ChangeResult].
public sealed interface SessionChange {
    /// Returns an upper bound of the encoded size.
    default int weight() {
        return 32;
    }

    /// @param ttlMs the message's expiry interval from its publication, or -1
    record Will(MqttApplicationMessage message, long delayMs, long ttlMs) {}

    /// Returns the session's id, and 1 if it existed.
    ///
    /// @param mayTakeOver whether the user may resume or replace the session of another user
    record Connect(
            VhostId vhost,
            String clientId,
            String user,
            boolean mayTakeOver,
            boolean cleanStart,
            long expiryMs,
            @Nullable Will will)
            implements SessionChange {
        @Override
        public int weight() {
            return 512 + 3 * user.length() + (will == null ? 0 : will.message.weight());
        }
    }

    /// Changes nothing. Its result shows whether the connection still has the session.
    record Verify() implements SessionChange {}

    record DiscardWill() implements SessionChange {}

    record Disconnect(long expiryMs) implements SessionChange {}

    /// Adds or replaces a subscription, and returns its id.
    record Subscribe(StoredSubscription subscription) implements SessionChange {
        @Override
        public int weight() {
            return 1024;
        }
    }

    record Unsubscribe(String filter) implements SessionChange {
        @Override
        public int weight() {
            return 512;
        }
    }

    /// Records that a subscription has received its retained messages.
    record EndRetained(String filter) implements SessionChange {
        @Override
        public int weight() {
            return 512;
        }
    }

    record Incoming(int packetId, MqttApplicationMessage message) {}

    /// Adds messages to the outbox, and retains them if requested. Returns the outbox sequence of each, or 0 if it exceeds a limit. A packet id of QoS 2 that is not released returns its earlier sequence.
    record Publish(List<Incoming> messages) implements SessionChange {
        @Override
        public int weight() {
            return messages.stream().mapToInt(each -> each.message.weight()).sum();
        }
    }

    /// The client's PUBREL.
    record ReleaseIncoming(int packetId) implements SessionChange {}

    /// The origin of a delivery.
    sealed interface Source {}

    /// @param owner the id of the session or shared subscription
    record FromQueue(long owner, long queue, long sequence) implements Source {}

    record FromRetained(String filter) implements Source {}

    record Outgoing(StagedDelivery delivery, Source source) {}

    /// Moves messages into the session. Returns 1 for each, or 0 if any session has staged it before.
    ///
    /// @param staysInLog whether the session keeps only the location of each message. Requires format level 6
    record Stage(List<Outgoing> messages, boolean staysInLog) implements SessionChange {
        /// A session may stage this much after others have used up the limit, up to twice that limit. An empty change tests for room beyond it.
        public static final int ALLOWANCE_BYTES = 4 << 10;

        public Stage(List<Outgoing> messages) {
            this(messages, false);
        }

        @Override
        public int weight() {
            return messages.stream().mapToInt(each -> 300 + each.delivery.weight()).sum();
        }
    }

    /// The client's PUBREC.
    record ReleaseOutgoing(int packetId) implements SessionChange {}

    /// The client's PUBCOMP or PUBACK.
    record CompleteOutgoing(int packetId) implements SessionChange {}
}
