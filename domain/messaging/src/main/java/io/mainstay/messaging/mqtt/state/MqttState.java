package io.mainstay.messaging.mqtt.state;

import io.mainstay.common.Check;
import io.mainstay.common.FieldReader;
import io.mainstay.common.FieldWriter;
import io.mainstay.common.memory.NamespaceBytes;
import io.mainstay.messaging.message.MqttApplicationMessage;
import io.mainstay.messaging.mqtt.command.SessionChange;
import io.mainstay.messaging.mqtt.command.StagedDelivery;
import io.mainstay.messaging.mqtt.command.StoredSubscription;
import io.mainstay.messaging.mqtt.command.VhostId;
import io.mainstay.messaging.mqtt.rules.MqttTopics;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;

/// Holds the sessions and what they share, and implements their lifecycle.
///
/// ```
/// connected ── disconnect, takeover, end of the node's lease ──► offline ── expiry, clean start ──► removed
///     ▲────────────────────────── connect ──────────────────────────┘
/// ```
/// An offline session publishes its will after the will's delay, or when it is removed.
final class MqttState {
    private record Share(long id, int members) {}

    final TreeMap<Integer, NodeLease> leases = new TreeMap<>();
    final TreeMap<VhostKey, StoredSession> sessions = new TreeMap<>();

    /// Excludes the outbox and the claims.
    final NamespaceBytes namespaceBytes = new NamespaceBytes();

    final RetainedStore retained = new RetainedStore(namespaceBytes);
    final MqttOutbox outbox = new MqttOutbox();
    final DeliveryClaims claims = new DeliveryClaims();
    final LoggedPayloads payloads = new LoggedPayloads();

    /// The last id of a session or subscription, or sequence of the outbox.
    long lastId;

    /// Names the outbox in the queues' deduplication. It is random, so that no client can use it.
    long publisher;

    /// From the latest batch.
    long limitBytes;

    /// The time of the current command.
    long timeMs;

    /// The queues that the current command has left without an owner.
    final List<VhostKey> releasedQueues = new ArrayList<>();

    /// Derived from the sessions, like the fields below.
    private final Map<VhostKey, Share> shares = new HashMap<>();

    private final TreeSet<StoredSession> offline =
            new TreeSet<>(
                    Comparator.comparingLong(StoredSession::deadlineMs)
                            .thenComparingLong(session -> session.id));
    private long sessionBytes;
    private long stagedBytes;

    long sessionBytes() {
        return sessionBytes + claims.bytes();
    }

    long stagedBytes() {
        return stagedBytes;
    }

    boolean isFull() {
        return sessionBytes() >= limitBytes;
    }

    /// Runs a change of a session's contents, and accounts for its memory.
    void update(StoredSession session, Runnable change) {
        count(session, -1);
        change.run();
        count(session, 1);
    }

    private void count(StoredSession session, long sign) {
        sessionBytes += sign * session.bytes();
        stagedBytes += sign * session.stagedBytes();
        namespaceBytes.add(
                session.key.vhost().namespace(), sign * (session.bytes() + session.stagedBytes()));
    }

    void stage(StoredSession session, StagedDelivery delivery) {
        update(session, () -> session.stage(delivery));
        payloads.add(delivery);
    }

    /// Returns whether the session had a delivery with this packet id.
    boolean unstage(StoredSession session, int packetId) {
        count(session, -1);
        StagedDelivery removed = session.unstage(packetId);
        count(session, 1);
        if (removed != null) {
            payloads.remove(removed);
        }
        return removed != null;
    }

    StoredSession create(VhostKey key) {
        StoredSession session = new StoredSession(key, ++lastId);
        sessions.put(session.key, session);
        count(session, 1);
        return session;
    }

    private NodeLease leaseOf(StoredSession session) {
        return Check.present(leases.get(session.node), "an MQTT connection has no lease");
    }

    void attach(StoredSession session, int node, long connection) {
        offline.remove(session);
        session.node = node;
        session.connection = connection;
        leaseOf(session).sessionsByConnection.put(connection, session);
    }

    void detach(StoredSession session) {
        leaseOf(session).sessionsByConnection.remove(session.connection);
        session.node = StoredSession.OFFLINE;
        session.disconnectedMs = timeMs;
        checkDeadline(session);
    }

    /// Detaches a connection that its node still has to close.
    void evict(StoredSession session) {
        if (session.node != StoredSession.OFFLINE) {
            leaseOf(session).evicted.add(session.connection);
            detach(session);
        }
    }

    /// Removes a session even if it is connected, and returns whether it existed.
    boolean delete(VhostKey key) {
        StoredSession session = sessions.get(key);
        if (session == null) {
            return false;
        }
        if (session.node != StoredSession.OFFLINE) {
            leaseOf(session).evicted.add(-session.connection);
            detach(session);
        }
        remove(session);
        return true;
    }

    void endLease(int node) {
        NodeLease lease = leases.get(node);
        if (lease != null) {
            List.copyOf(lease.sessionsByConnection.values()).forEach(this::detach);
            leases.remove(node);
        }
    }

    /// Publishes the will of an offline session, and removes the session, if they are due.
    void checkDeadline(StoredSession session) {
        if (session.disconnectedMs + session.expiryMs <= timeMs) {
            remove(session);
            return;
        }
        offline.remove(session);
        if (session.deadlineMs() <= timeMs) {
            publishWill(session);
        }
        offline.add(session);
    }

    /// Removes an offline session; idempotent.
    void remove(StoredSession session) {
        if (sessions.remove(session.key, session)) {
            offline.remove(session);
            publishWill(session);
            session.subscriptions().forEach(each -> leaveShare(session, each.filter()));
            count(session, -1);
            session.staged().forEach(payloads::remove);
            releaseQueue(
                    session, MqttTopics.sessionQueue(session.key.name(), session.id), session.id);
        }
    }

    private void publishWill(StoredSession session) {
        SessionChange.Will will = session.will;
        if (will == null) {
            return;
        }
        update(session, () -> session.will = null);
        MqttApplicationMessage template = will.message();
        var message =
                new MqttApplicationMessage(
                        template.topic(),
                        template.payload(),
                        template.qos(),
                        template.retain(),
                        will.ttlMs() < 0 ? MqttApplicationMessage.NEVER : timeMs + will.ttlMs(),
                        session.id,
                        template.properties());
        if (message.retain()) {
            // The will was accepted, and its memory moves here from the session.
            retained.put(session.key.vhost(), message, Long.MAX_VALUE);
        }
        outbox.add(++lastId, session.key, message, true);
    }

    /// Returns the id of a shared subscription, which is `newId` for its first member.
    long joinShare(StoredSession session, String filter, long newId) {
        return shares.merge(
                        new VhostKey(session.key.vhost(), filter),
                        new Share(newId, 1),
                        (old, _) -> new Share(old.id, old.members + 1))
                .id;
    }

    void leaveShare(StoredSession session, String filter) {
        VhostKey key = new VhostKey(session.key.vhost(), filter);
        Share share = shares.remove(key);
        if (share != null && share.members > 1) {
            shares.put(key, new Share(share.id, share.members - 1));
        } else if (share != null) {
            releaseQueue(session, MqttTopics.sharedQueue(filter, share.id), share.id);
        }
    }

    private void releaseQueue(StoredSession session, String queue, long owner) {
        claims.remove(owner);
        releasedQueues.add(new VhostKey(session.key.vhost(), queue));
    }

    void forEachOwner(Consumer<Long> action) {
        sessions.values().forEach(session -> action.accept(session.id));
        shares.values().forEach(share -> action.accept(share.id));
    }

    long nextDeadlineMs() {
        return Math.min(
                retained.nextDeadlineMs(),
                offline.isEmpty() ? Long.MAX_VALUE : offline.first().deadlineMs());
    }

    void expire(int max) {
        for (int i = 0;
                i < max && !offline.isEmpty() && offline.first().deadlineMs() <= timeMs;
                i++) {
            checkDeadline(offline.first());
        }
        retained.expire(timeMs, max);
    }

    void drop(VhostId vhost) {
        for (StoredSession session : List.copyOf(VhostKey.within(sessions, vhost).values())) {
            evict(session);
            remove(session);
        }
        retained.drop(vhost);
    }

    void write(FieldWriter out, Runnable endOfItem) {
        out.number(lastId).number(publisher).number(limitBytes).number(leases.size());
        leases.forEach((node, lease) -> lease.write(out.number(node)));
        out.count(sessions.size());
        for (StoredSession session : sessions.values()) {
            session.write(out);
            endOfItem.run();
        }
        retained.write(out, endOfItem);
        outbox.write(out, endOfItem);
        claims.write(out, endOfItem);
        for (StoredSession session : sessions.values()) {
            StagedDelivery.writeLocations(out, session.staged());
            endOfItem.run();
        }
    }

    /// Fills a new instance.
    void read(FieldReader in) {
        lastId = in.number();
        publisher = in.number();
        limitBytes = in.number();
        for (int left = in.count(1); left > 0; left--) {
            leases.put((int) in.number(), NodeLease.read(in));
        }
        for (StoredSession session : in.list(() -> StoredSession.read(in))) {
            sessions.put(session.key, session);
            count(session, 1);
            session.subscriptions().stream()
                    .filter(StoredSubscription::isShared)
                    .forEach(each -> joinShare(session, each.filter(), each.id()));
            if (session.node == StoredSession.OFFLINE) {
                offline.add(session);
            } else {
                attach(session, session.node, session.connection);
            }
        }
        retained.read(in);
        outbox.read(in);
        claims.read(in);
        if (in.hasMore()) {
            for (StoredSession session : sessions.values()) {
                update(session, () -> session.readLocations(in));
                session.staged().forEach(payloads::add);
            }
        }
    }
}
