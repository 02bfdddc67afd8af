package io.mainstay.messaging.mqtt.state;

import io.mainstay.common.FieldReader;
import io.mainstay.common.FieldWriter;
import io.mainstay.common.codec.CodedBy;
import io.mainstay.common.codec.Encoded;
import io.mainstay.common.memory.NamespaceBytes;
import io.mainstay.kernel.group.MachineId;
import io.mainstay.kernel.runtime.EncodedCommand;
import io.mainstay.kernel.runtime.SmallMachine;
import io.mainstay.messaging.api.MqttAdmin;
import io.mainstay.messaging.mqtt.command.BatchReply;
import io.mainstay.messaging.mqtt.command.ChangeResult;
import io.mainstay.messaging.mqtt.command.MqttCommand;
import io.mainstay.messaging.mqtt.command.StageCodec;
import io.mainstay.messaging.mqtt.command.StagedDelivery;
import io.mainstay.messaging.mqtt.command.StoredSubscription;
import io.mainstay.messaging.mqtt.command.VhostId;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;

/// The state machine of MQTT sessions, wills, retained messages and the outbox. It applies each batch of a node once and in order.
///
/// Queries run on the apply thread. Other threads may only call [#stats], [#namespaceBytes] and [#setListener].
public final class MqttMachine extends SmallMachine<MqttCommand, BatchReply> {
    private static final int MAX_EXPIRED_PER_COMMAND = 10_000;

    /// The snapshot version that ends with the locations of staged messages.
    private static final int LOCATIONS_VERSION = 2;

    /// Ids jump to the time shifted by this at each new lease, so they do not repeat after a restore.
    private static final int ID_TIME_SHIFT = 12;

    /// Receives the effects of commands at the leader, on the apply thread.
    public interface Listener {
        void onOutboxChanged();

        /// The node has connections to close.
        void onEvicted(int node);

        void onQueueReleased(VhostId vhost, String queue);
    }

    /// @param limitBytes 0 until the first client connects
    /// @param leases the commands that would end the leases with connections
    public record Stats(
            int sessions,
            int retainedMessages,
            long sessionBytes,
            long retainedBytes,
            long outboxBytes,
            long stagedBytes,
            long limitBytes,
            long nextDeadlineMs,
            List<MqttCommand.ExpireLease> leases) {}

    @Encoded
    public record SessionName(VhostId vhost, String clientId) {}

    /// @param mayTakeOver whether the user may resume or replace the session of another user
    @Encoded
    public record TakeoverRequest(SessionName session, String user, boolean mayTakeOver) {}

    @Encoded
    public record ConnectionId(int node, long connection) {}

    @Encoded
    public record ListRequest(VhostId vhost, MqttAdmin.NameRange range) {}

    /// @param lastId all subscriptions that are made later have higher ids
    @Encoded
    public record SessionContents(
            long id,
            long lastId,
            List<StoredSubscription> subscriptions,
            @CodedBy(StagedDelivery.ListCodec.class) List<StagedDelivery> staged) {}

    /// The part of the outbox after some sequence, up to `lastSequence`.
    ///
    /// @param withoutPublisher the entries whose rejection no client would learn of
    public record OutboxTail(
            long publisher,
            long lastSequence,
            List<MqttOutbox.Entry> entries,
            Set<Long> withoutPublisher,
            List<Long> rejected) {}

    private MqttState state = new MqttState();
    private volatile NamespaceBytes namespaceBytes = state.namespaceBytes;
    private boolean hasChanged;
    private volatile Stats stats = computeStats();
    private volatile @Nullable Listener listener;

    public MqttMachine() {
        super(MachineId.MQTT, MqttCommand.CODEC);
    }

    public void setListener(@Nullable Listener newListener) {
        listener = newListener;
    }

    public Stats stats() {
        return stats;
    }

    public NamespaceBytes namespaceBytes() {
        return namespaceBytes;
    }

    @Override
    public MqttCommand decode(int version, ByteBuffer command, long address) {
        return EncodedCommand.decode(StageCodec.locating(address), version, command);
    }

    @Override
    public boolean retainsPayload(MqttCommand command) {
        return command.staysInLog();
    }

    @Override
    public long payloadsNeededFrom() {
        return state.payloads.firstAddress();
    }

    /// Only a resumed session reads its messages again.
    @Override
    public long payloadsCachedFrom(long end) {
        return Long.MAX_VALUE;
    }

    @Override
    public void forEachPayload(long from, long to, PayloadSink sink) {
        state.payloads.forEach(from, to, sink);
    }

    @Override
    public long livePayloadBytes() {
        return state.payloads.liveBytes();
    }

    @Override
    public int snapshotVersion() {
        return LOCATIONS_VERSION;
    }

    @Override
    public Applied<BatchReply> apply(long offset, long timeMs, MqttCommand command) {
        hasChanged = true;
        state.timeMs = timeMs;
        long outboxBytes = state.outbox.bytes();
        List<Integer> notified = nodesWithEvictions();
        BatchReply reply = BatchReply.EMPTY;
        switch (command) {
            case MqttCommand.Batch batch -> reply = applyBatch(batch);
            case MqttCommand.ExpireLease expire -> {
                if (state.leases.get(expire.node()) instanceof NodeLease lease
                        && lease.id == expire.lease()
                        && lease.lastNumber == expire.number()) {
                    state.endLease(expire.node());
                }
            }
            case MqttCommand.ExpireDue() -> state.expire(MAX_EXPIRED_PER_COMMAND);
            case MqttCommand.Forwarded forwarded -> state.outbox.remove(forwarded);
            case MqttCommand.DropVhost(VhostId vhost) -> state.drop(vhost);
            case MqttCommand.ClearClaims() -> state.claims.clear();
            case MqttCommand.DeleteSession(VhostId vhost, String clientId) ->
                    reply = BatchReply.ofDeletion(state.delete(new VhostKey(vhost, clientId)));
            case MqttCommand.DeleteRetained(VhostId vhost, String topic) ->
                    reply =
                            BatchReply.ofDeletion(
                                    state.retained.remove(new VhostKey(vhost, topic)));
        }
        List<Runnable> effects = new ArrayList<>();
        if (state.outbox.bytes() > outboxBytes) {
            effects.add(effect(Listener::onOutboxChanged));
        }
        for (int node : nodesWithEvictions()) {
            if (!notified.contains(node)) {
                effects.add(effect(leader -> leader.onEvicted(node)));
            }
        }
        state.releasedQueues.forEach(
                queue ->
                        effects.add(
                                effect(
                                        leader ->
                                                leader.onQueueReleased(
                                                        queue.vhost(), queue.name()))));
        state.releasedQueues.clear();
        return new Applied<>(reply, effects);
    }

    private Runnable effect(Consumer<Listener> call) {
        return () -> Optional.ofNullable(listener).ifPresent(call);
    }

    private List<Integer> nodesWithEvictions() {
        return state.leases.entrySet().stream()
                .filter(each -> !each.getValue().evicted.isEmpty())
                .map(Map.Entry::getKey)
                .toList();
    }

    private BatchReply applyBatch(MqttCommand.Batch batch) {
        NodeLease lease = state.leases.get(batch.node());
        if (lease == null || lease.id != batch.lease()) {
            if (batch.number() != 1) {
                return BatchReply.FENCED;
            }
            lease = beginLease(batch);
        }
        if (batch.number() != lease.lastNumber + 1) {
            return batch.number() == lease.lastNumber ? lease.lastReply : BatchReply.FENCED;
        }
        state.limitBytes = batch.limitBytes();
        var applier = new SessionChangeApplier(state, batch.node(), lease);
        List<ChangeResult> results = batch.operations().stream().map(applier::apply).toList();
        lease.lastNumber = batch.number();
        lease.lastReply = new BatchReply(false, results, List.copyOf(lease.evicted));
        lease.evicted.clear();
        return lease.lastReply;
    }

    private NodeLease beginLease(MqttCommand.Batch batch) {
        state.lastId = Math.max(state.lastId, state.timeMs << ID_TIME_SHIFT);
        if (state.publisher == 0) {
            state.publisher = batch.lease();
        }
        state.endLease(batch.node());
        NodeLease lease = new NodeLease(batch.lease());
        state.leases.put(batch.node(), lease);
        return lease;
    }

    @Override
    public void publish(long appliedOffset) {
        if (hasChanged) {
            hasChanged = false;
            stats = computeStats();
        }
    }

    private Stats computeStats() {
        List<MqttCommand.ExpireLease> leases = new ArrayList<>();
        state.leases.forEach(
                (node, lease) -> {
                    if (!lease.sessionsByConnection.isEmpty()) {
                        leases.add(new MqttCommand.ExpireLease(node, lease.id, lease.lastNumber));
                    }
                });
        return new Stats(
                state.sessions.size(),
                state.retained.size(),
                state.sessionBytes(),
                state.retained.bytes(),
                state.outbox.bytes(),
                state.stagedBytes(),
                state.limitBytes,
                state.nextDeadlineMs(),
                leases);
    }

    /// Returns the contents of a session, with the id 0 if there is none.
    public SessionContents session(SessionName name) {
        StoredSession session = state.sessions.get(new VhostKey(name.vhost, name.clientId));
        return session == null
                ? new SessionContents(0, state.lastId, List.of(), List.of())
                : new SessionContents(
                        session.id,
                        state.lastId,
                        List.copyOf(session.subscriptions()),
                        List.copyOf(session.staged()));
    }

    public List<MqttAdmin.SessionSummary> listSessions(ListRequest request) {
        return VhostKey.select(state.sessions, request.vhost, request.range).stream()
                .map(StoredSession::summary)
                .toList();
    }

    public List<MqttAdmin.RetainedSummary> listRetained(ListRequest request) {
        return state.retained.list(request.vhost, request.range);
    }

    public RetainedStore.Page retained(RetainedStore.PageRequest request) {
        return state.retained.page(request);
    }

    /// Returns the lowest sequence in the outbox that may be from the client id, also from a session
    /// that has ended, or `Long.MAX_VALUE`.
    public long firstInOutbox(SessionName name) {
        return state.outbox.firstSequence(new VhostKey(name.vhost, name.clientId));
    }

    /// Returns the connection that the takeover would close, if there is one.
    public List<ConnectionId> evictedBy(TakeoverRequest request) {
        StoredSession session =
                state.sessions.get(new VhostKey(request.session.vhost, request.session.clientId));
        return session != null
                        && session.node != StoredSession.OFFLINE
                        && (request.mayTakeOver || session.user.equals(request.user))
                ? List.of(new ConnectionId(session.node, session.connection))
                : List.of();
    }

    public OutboxTail outboxAfter(long sequence) {
        return new OutboxTail(
                state.publisher,
                state.lastId,
                state.outbox.after(sequence),
                state.outbox.withoutPublisherAfter(sequence),
                state.outbox.rejectedAfter(sequence));
    }

    /// Returns those of the ids that belong to no session or shared subscription.
    public Set<Long> endedOwners(Set<Long> owners) {
        Set<Long> ended = new TreeSet<>(owners);
        if (!ended.isEmpty()) {
            state.forEachOwner(ended::remove);
        }
        return ended;
    }

    public Set<VhostId> vhosts() {
        Set<VhostId> vhosts = new TreeSet<>();
        VhostKey.collectVhosts(state.sessions, vhosts);
        state.retained.collectVhosts(vhosts);
        return vhosts;
    }

    @Override
    protected void write(FieldWriter out, Runnable endOfItem) {
        state.write(out, endOfItem);
    }

    @Override
    protected void read(FieldReader in) {
        state = new MqttState();
        state.read(in);
        namespaceBytes = state.namespaceBytes;
        hasChanged = true;
    }
}
