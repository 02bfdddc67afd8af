package io.mainstay.messaging.mqtt.command;

import io.mainstay.common.codec.CodedBy;
import io.mainstay.common.codec.Encoded;
import io.mainstay.common.codec.Leveled;
import io.mainstay.common.codec.Tag;
import io.mainstay.kernel.group.FormatLevel;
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
    @Encoded
    record Will(MqttApplicationMessage message, long delayMs, long ttlMs) {}

    /// Returns the session's id, and 1 if it existed.
    ///
    /// @param mayTakeOver whether the user may resume or replace the session of another user
    @Tag(1)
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
    @Tag(12)
    record Verify() implements SessionChange {}

    @Tag(11)
    record DiscardWill() implements SessionChange {}

    @Tag(2)
    record Disconnect(long expiryMs) implements SessionChange {}

    /// Adds or replaces a subscription, and returns its id.
    @Tag(3)
    record Subscribe(StoredSubscription subscription) implements SessionChange {
        @Override
        public int weight() {
            return 1024;
        }
    }

    @Tag(4)
    record Unsubscribe(String filter) implements SessionChange {
        @Override
        public int weight() {
            return 512;
        }
    }

    /// Records that a subscription has received its retained messages.
    @Tag(5)
    record EndRetained(String filter) implements SessionChange {
        @Override
        public int weight() {
            return 512;
        }
    }

    record Incoming(int packetId, MqttApplicationMessage message) {}

    /// Adds messages to the outbox, and retains them if requested. Returns the outbox sequence of each, or 0 if it exceeds a limit. A packet id of QoS 2 that is not released returns its earlier sequence.
    @Tag(6)
    record Publish(List<Incoming> messages) implements SessionChange {
        @Override
        public int weight() {
            return messages.stream().mapToInt(each -> each.message.weight()).sum();
        }
    }

    /// The client's PUBREL.
    @Tag(7)
    record ReleaseIncoming(int packetId) implements SessionChange {}

    /// The origin of a delivery.
    @Encoded
    sealed interface Source {}

    /// @param owner the id of the session or shared subscription
    @Tag(1)
    record FromQueue(long owner, long queue, long sequence) implements Source {}

    @Tag(0)
    record FromRetained(String filter) implements Source {}

    record Outgoing(StagedDelivery delivery, Source source) {}

    /// Moves messages into the session. Returns 1 for each, or 0 if any session has staged it before.
    ///
    /// @param staysInLog whether the session keeps only the location of each message. False only in entries below format level 6
    @Tag({StageCodec.COPIED, StageCodec.IN_LOG})
    @CodedBy(StageCodec.class)
    record Stage(List<Outgoing> messages, boolean staysInLog) implements SessionChange, Leveled {
        @Override
        public int requiredLevel() {
            return staysInLog ? FormatLevel.V0_4 : 0;
        }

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
    @Tag(9)
    record ReleaseOutgoing(int packetId) implements SessionChange {}

    /// The client's PUBCOMP or PUBACK.
    @Tag(10)
    record CompleteOutgoing(int packetId) implements SessionChange {}
}
