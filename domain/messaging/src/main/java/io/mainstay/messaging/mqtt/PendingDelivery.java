package io.mainstay.messaging.mqtt;

import io.mainstay.messaging.api.QueueSession;
import io.mainstay.messaging.client.ClientConsumer;
import io.mainstay.messaging.message.MqttApplicationMessage;
import io.mainstay.messaging.mqtt.command.LoggedMessage;
import io.mainstay.messaging.mqtt.command.SessionChange;
import io.mainstay.messaging.mqtt.command.StagedDelivery;
import io.mainstay.messaging.mqtt.command.StoredSubscription;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;

/// A message on its way to one client.
///
/// ```
/// QoS 1 from a queue   WAITING → SENT → PUBACK acks it in the queue
/// QoS 2, or retained   WAITING → staged in the session → SENT → PUBREC → RELEASING → RELEASED → PUBCOMP
/// ```
final class PendingDelivery {
    enum State {
        WAITING,
        SENT,
        RELEASING,
        RELEASED
    }

    final int qos;
    final int weight;
    final List<Integer> identifiers;

    /// `null` once it is sent, and for a restored delivery that only needs its PUBREL.
    @Nullable MqttApplicationMessage message;

    /// Set for a restored delivery until its message is read from the log.
    @Nullable LoggedMessage location;

    /// `null` for a message from the fan-out, and for a restored delivery.
    SessionChange.@Nullable Source source;

    /// `null` unless the message is unacked in a queue.
    @Nullable ClientConsumer consumer;

    long tag;
    int packetId;
    boolean isDuplicate;
    boolean isStaged;
    State state = State.WAITING;

    PendingDelivery(MqttApplicationMessage message, List<Integer> identifiers) {
        this(new StagedDelivery(0, message, identifiers));
    }

    PendingDelivery(StagedDelivery staged) {
        this.message = staged.message();
        this.identifiers = staged.identifiers();
        this.location = staged.location();
        this.packetId = staged.packetId();
        if (message != null) {
            qos = message.qos();
            weight = staged.weight();
        } else {
            qos = location == null ? 2 : location.qos();
            weight = location == null ? 0 : location.bytes();
        }
    }

    /// Returns the delivery for one or more matching subscriptions.
    static PendingDelivery of(
            MqttApplicationMessage message, List<StoredSubscription> matches, boolean isRetained) {
        int maxQos = 0;
        boolean retain = isRetained;
        List<Integer> identifiers = new ArrayList<>(0);
        for (StoredSubscription match : matches) {
            maxQos = Math.max(maxQos, match.qos());
            retain |= match.retainAsPublished() && message.retain();
            if (match.identifier() != 0) {
                identifiers.add(match.identifier());
            }
        }
        return new PendingDelivery(
                message.withFlags(Math.min(maxQos, message.qos()), retain), identifiers);
    }

    boolean needsStaging() {
        return !isStaged && (qos == 2 || (qos == 1 && consumer == null));
    }

    boolean isFromFanout() {
        return source == null && !isStaged;
    }

    void ackInQueue() {
        if (consumer != null) {
            consumer.settle(tag, false, QueueSession.Settlement.ACK);
            consumer = null;
        }
    }
}
