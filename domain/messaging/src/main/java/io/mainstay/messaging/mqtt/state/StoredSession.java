package io.mainstay.messaging.mqtt.state;

import io.mainstay.common.FieldReader;
import io.mainstay.common.FieldWriter;
import io.mainstay.common.codec.FieldCodec;
import io.mainstay.messaging.api.MqttAdmin;
import io.mainstay.messaging.message.MqttApplicationMessage;
import io.mainstay.messaging.mqtt.command.SessionChange;
import io.mainstay.messaging.mqtt.command.StagedDelivery;
import io.mainstay.messaging.mqtt.command.StoredSubscription;
import io.mainstay.messaging.mqtt.rules.MqttTopics;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// The state of one client id. Its collections are created on first use, since many stay empty.
final class StoredSession {

    private static final FieldCodec<SessionChange.Will> WILL_CODEC =
            FieldCodec.of(SessionChange.Will.class);

    static final int OFFLINE = -1;
    static final int PACKET_ID_BYTES = 80;
    private static final int LEVEL_BYTES = 128;

    /// A quarter of a queue's heap, so that at the default limit the queues take at most about a quarter of the heap.
    private static final int QUEUE_BYTES = 2 << 10;

    final VhostKey key;
    final long id;
    String user = "";
    long expiryMs;
    SessionChange.@Nullable Will will;

    /// The node of the connection, or [#OFFLINE].
    int node = OFFLINE;

    long connection;
    long disconnectedMs;

    /// The outbox sequences of the client's QoS 2 messages that await a PUBREL, by packet id.
    Map<Integer, Long> incoming = Map.of();

    private Map<String, StoredSubscription> subscriptions = Map.of();
    private int subscriptionBytes;
    private int sessionQueueBindings;

    /// In the order of sending. The connection's send window keeps it short.
    private List<StagedDelivery> staged = List.of();

    private int stagedBytes;

    StoredSession(VhostKey key, long id) {
        this.key = key;
        this.id = id;
    }

    /// Returns when an offline session publishes its will or expires.
    long deadlineMs() {
        return disconnectedMs + (will == null ? expiryMs : Math.min(expiryMs, will.delayMs()));
    }

    /// Estimates the heap without the staged deliveries.
    long bytes() {
        return 400L
                + MqttApplicationMessage.weightOf(key.name())
                + subscriptionBytes
                + (sessionQueueBindings > 0 ? QUEUE_BYTES : 0)
                + (long) incoming.size() * PACKET_ID_BYTES
                + (will == null ? 0 : will.message().weight());
    }

    void addIncoming(int packetId, long sequence) {
        if (incoming.isEmpty()) {
            incoming = new TreeMap<>();
        }
        incoming.put(packetId, sequence);
    }

    int stagedBytes() {
        return stagedBytes;
    }

    Collection<StoredSubscription> subscriptions() {
        return subscriptions.values();
    }

    @Nullable StoredSubscription subscription(String filter) {
        return subscriptions.get(filter);
    }

    void put(StoredSubscription subscription) {
        if (subscriptions.isEmpty()) {
            subscriptions = new TreeMap<>();
        }
        if (subscriptions.put(subscription.filter(), subscription)
                instanceof StoredSubscription old) {
            count(old, -1);
        }
        count(subscription, 1);
    }

    boolean remove(String filter) {
        StoredSubscription old = subscriptions.isEmpty() ? null : subscriptions.remove(filter);
        if (old != null) {
            count(old, -1);
        }
        return old != null;
    }

    private void count(StoredSubscription subscription, int sign) {
        subscriptionBytes += sign * bytesOf(subscription.filter());
        if (subscription.isShared()) {
            subscriptionBytes += sign * QUEUE_BYTES;
        } else if (subscription.usesQueue()) {
            sessionQueueBindings += sign;
        }
    }

    /// Levels count, because each may add a node to the tries of the exchange and the fan-out.
    private static int bytesOf(String filter) {
        return LEVEL_BYTES * filter.split("/", -1).length + MqttApplicationMessage.weightOf(filter);
    }

    void setRetainedAfter(String filter, @Nullable String topic) {
        if (subscriptions.get(filter) instanceof StoredSubscription old) {
            put(old.with(old.id(), topic));
        }
    }

    List<StagedDelivery> staged() {
        return staged;
    }

    void stage(StagedDelivery delivery) {
        if (staged.isEmpty()) {
            staged = new ArrayList<>(2);
        }
        staged.add(delivery);
        stagedBytes += delivery.weight();
    }

    /// Returns the removed delivery, or null.
    @Nullable StagedDelivery unstage(int packetId) {
        for (int i = 0; i < staged.size(); i++) {
            if (staged.get(i).packetId() == packetId) {
                stagedBytes -= staged.get(i).weight();
                return staged.remove(i);
            }
        }
        return null;
    }

    /// Reads the output of [StagedDelivery#writeLocations] for this session's deliveries.
    void readLocations(FieldReader in) {
        List<StagedDelivery> located = StagedDelivery.readLocations(in, staged);
        staged = List.of();
        stagedBytes = 0;
        located.forEach(this::stage);
    }

    MqttAdmin.SessionSummary summary() {
        return new MqttAdmin.SessionSummary(
                key.name(),
                user,
                node != OFFLINE,
                disconnectedMs,
                expiryMs,
                subscriptions.size(),
                subscriptions.keySet().stream().limit(MqttAdmin.MAX_LISTED_FILTERS).toList(),
                MqttTopics.sessionQueue(key.name(), id),
                staged.size());
    }

    void write(FieldWriter out) {
        key.write(out)
                .number(id)
                .text(user)
                .number(expiryMs)
                .number(node)
                .number(connection)
                .number(disconnectedMs);
        WILL_CODEC.writeNullable(out, will);
        StoredSubscription.CODEC.writeAll(out, subscriptions.values());
        StagedDelivery.CODEC.writeAll(out, staged);
        out.number(incoming.size());
        incoming.forEach((packetId, sequence) -> out.number(packetId).number(sequence));
    }

    static StoredSession read(FieldReader in) {
        StoredSession session = new StoredSession(VhostKey.read(in), in.number());
        session.user = in.text();
        session.expiryMs = in.number();
        session.node = (int) in.number();
        session.connection = in.number();
        session.disconnectedMs = in.number();
        session.will = WILL_CODEC.readNullable(in);
        StoredSubscription.CODEC.readAll(in).forEach(session::put);
        StagedDelivery.CODEC.readAll(in).forEach(session::stage);
        for (int left = in.count(1); left > 0; left--) {
            session.addIncoming((int) in.number(), in.number());
        }
        return session;
    }
}
