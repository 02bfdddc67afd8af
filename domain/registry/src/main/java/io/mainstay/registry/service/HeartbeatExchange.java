package io.mainstay.registry.service;

import io.mainstay.kernel.rpc.PeerRpc;
import io.mainstay.kernel.rpc.RpcMethod;
import io.mainstay.platform.Clock;
import io.mainstay.registry.api.ClientOrigin;
import io.mainstay.registry.api.InstanceKey;
import io.mainstay.registry.api.LeaseHolder;
import io.mainstay.registry.api.ProtectionView.Scope;
import io.mainstay.registry.api.ServiceName;
import io.mainstay.registry.lease.EvictionDecider;
import io.mainstay.registry.lease.HostLiveness;
import io.mainstay.registry.lease.LeaseCounts;
import io.mainstay.registry.lease.LeaseSlot;
import io.mainstay.registry.lease.LeaseTable;
import io.mainstay.registry.lease.LeaseTable.ServiceLeases;
import io.mainstay.registry.lease.PeerHeartbeatTracker;
import io.mainstay.registry.relay.HeartbeatBatch;
import io.mainstay.registry.relay.HeartbeatBatch.Heartbeat;
import io.mainstay.registry.relay.HeartbeatBatch.SessionEnd;
import io.mainstay.registry.relay.HeartbeatBatchCodec;
import io.mainstay.registry.relay.HeartbeatBatcher;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Supplier;
import java.util.function.ToIntFunction;

/// Forwards client heartbeats to group leaders and receives those of other nodes. Confined to the
/// ticker thread, except [#onHeartbeat] and [#onSessionEnded].
final class HeartbeatExchange {
    private static final long NANOS = 1_000_000L;

    /// Short enough that a lost batch is resent long before its sender counts as lost.
    private static final long TIMEOUT_MS = 600;

    /// The interval between batches when this node knows no instance. Such batches only show that
    /// the node is alive.
    private static final long IDLE_INTERVAL_MS = 500;

    static final RpcMethod<HeartbeatBatch, Boolean> HEARTBEAT_BATCH =
            new RpcMethod<>(
                    RpcMethod.Numbers.REGISTRY_HEARTBEATS,
                    TIMEOUT_MS,
                    new HeartbeatBatchCodec(),
                    RpcMethod.ACK);

    private final Clock clock;
    private final PeerRpc rpc;
    private final ToIntFunction<ServiceName> groupOf;
    private final Supplier<Map<Integer, Integer>> currentLeaders;
    private final Supplier<Set<Integer>> voters;
    private final LeaseTable table;
    private final PeerHeartbeatTracker peers;
    private final SessionEndListener sessionEndListener;
    private final Executor ticker;
    private final HeartbeatBatcher batcher = new HeartbeatBatcher();
    private Map<Integer, Integer> leaders = Map.of();
    private final TreeMap<Integer, SuspensionReport> suspendedByNode = new TreeMap<>();
    private final LongAdder received = new LongAdder();
    private long lastTick;
    private long lastSentAt;
    private volatile boolean isSingleNode;

    /// The scopes in which another node has suspended evictions, according to its last batch.
    private record SuspensionReport(List<Scope> scopes, long arrivedNanos) {

        boolean isExpired(long now) {
            return now - arrivedNanos > PeerHeartbeatTracker.PEER_TIMEOUT_MS * NANOS;
        }
    }

    /// Receives the end of a session on another node.
    @FunctionalInterface
    interface SessionEndListener {
        void onSessionEnded(InstanceKey key, long registration, LeaseHolder session);
    }

    /// @param currentLeaders returns the leader by raft group; -1 if there is none
    /// @param voters returns the nodes that can lead one of those groups
    /// @param ticker runs tasks on the ticker thread before the next decision
    HeartbeatExchange(
            Clock clock,
            PeerRpc rpc,
            ToIntFunction<ServiceName> groupOf,
            Supplier<Map<Integer, Integer>> currentLeaders,
            Supplier<Set<Integer>> voters,
            LeaseTable table,
            PeerHeartbeatTracker peers,
            SessionEndListener sessionEndListener,
            Executor ticker) {
        this.clock = clock;
        this.rpc = rpc;
        this.groupOf = groupOf;
        this.currentLeaders = currentLeaders;
        this.voters = voters;
        this.table = table;
        this.peers = peers;
        this.sessionEndListener = sessionEndListener;
        this.ticker = ticker;
        this.lastTick = clock.nanoTime();
        this.lastSentAt = lastTick - IDLE_INTERVAL_MS * NANOS;
        this.isSingleNode = rpc.transport().others().isEmpty();
        rpc.serve(
                HEARTBEAT_BATCH,
                (node, batch, done) -> {
                    long now = clock.nanoTime();
                    ticker.execute(() -> onBatch(node, batch, now));
                    done.accept(true);
                });
    }

    /// The host list is omitted above this size, so that a batch stays small.
    private static final int MAX_HOSTS = 1_000;

    private LeaseHolder selfHolder() {
        return new LeaseHolder(self(), "");
    }

    int self() {
        return rpc.transport().self();
    }

    /// Returns the number of heartbeats that other nodes have forwarded. Any thread.
    long received() {
        return received.sum();
    }

    boolean isSingleNode() {
        return isSingleNode;
    }

    /// Queues an instance that sent a heartbeat to this node or registered here. Callable from any
    /// thread.
    void onHeartbeat(LeaseSlot slot) {
        if (!isSingleNode) {
            batcher.onHeartbeat(slot);
        }
    }

    /// Queues the end of a session on this node. Callable from any thread.
    void onSessionEnded(InstanceKey key, long registration, String session) {
        batcher.onSessionEnded(new SessionEnd(key, registration, session));
    }

    /// @param localCounts counts over the leases that this node leads
    /// @param suspendedLocally the scopes in which this node has suspended evictions
    /// @param hosts host liveness according to the instances that this node leads
    void tick(LeaseCounts localCounts, List<Scope> suspendedLocally, List<HostLiveness> hosts) {
        long now = clock.nanoTime();
        long lateMs = (now - lastTick) / NANOS - EvictionDecider.TICK_MS;
        lastTick = now;
        Set<Integer> others = rpc.transport().others();
        suspendedByNode.keySet().retainAll(others);
        suspendedByNode.values().removeIf(report -> report.isExpired(now));
        isSingleNode = others.isEmpty();
        if (isSingleNode
                || table.services().isEmpty() && now - lastSentAt < IDLE_INTERVAL_MS * NANOS) {
            return;
        }
        lastSentAt = now;
        refreshLeaders();
        batcher.setHosts(
                hosts.size() > MAX_HOSTS
                        ? List.of()
                        : hosts.stream()
                                .map(
                                        host ->
                                                host.withName(
                                                        ClientOrigin.relayed(
                                                                        host.host(), selfHolder())
                                                                .address()))
                                .toList());
        batcher.nextBatches(
                        now,
                        lateMs > EvictionDecider.STALL_THRESHOLD_MS ? lateMs : 0,
                        localCounts,
                        suspendedLocally,
                        recipients(others),
                        key -> leaderOf(ServiceName.of(key)))
                .forEach(
                        (node, batch) ->
                                rpc.call(
                                        node,
                                        HEARTBEAT_BATCH,
                                        batch,
                                        ack ->
                                                ticker.execute(
                                                        () ->
                                                                batcher.onResponse(
                                                                        node, ack.isPresent()))));
    }

    /// Two nodes exchange batches only if one of them can lead. Voters that lead nothing are included,
    /// because a new leader must already know which nodes to wait for.
    private Set<Integer> recipients(Set<Integer> others) {
        Set<Integer> possibleLeaders = new HashSet<>(voters.get());
        possibleLeaders.addAll(leaders.values());
        if (possibleLeaders.contains(self())) {
            return others;
        }
        possibleLeaders.retainAll(others);
        return possibleLeaders;
    }

    /// Resends this node's heartbeats after a leader change, because a new leader does not know
    /// which node each client uses.
    private void refreshLeaders() {
        Map<Integer, Integer> before = leaders;
        leaders = currentLeaders.get();
        if (leaders.equals(before)) {
            return;
        }
        for (ServiceLeases service : table.services()) {
            int group = groupOf.applyAsInt(service.name());
            if (!Objects.equals(leaders.get(group), before.get(group))) {
                service.byInstanceId().values().stream()
                        .filter(slot -> slot.node() == self())
                        .forEach(batcher::onHeartbeat);
            }
        }
    }

    private int leaderOf(ServiceName name) {
        return leaders.getOrDefault(groupOf.applyAsInt(name), -1);
    }

    /// Returns the scopes in which reachable nodes have suspended evictions, as last reported.
    List<Scope> suspendedElsewhere() {
        List<Scope> all = new ArrayList<>();
        suspendedByNode.values().forEach(report -> all.addAll(report.scopes()));
        return all;
    }

    private void onBatch(int node, HeartbeatBatch batch, long arrived) {
        received.add(batch.heartbeats().size());
        long sentAt = peers.sentAt(node, batch.sentNanos(), arrived);
        for (Heartbeat heartbeat : batch.heartbeats()) {
            LeaseSlot slot = table.find(heartbeat.key());
            long at = sentAt - heartbeat.ageMs() * NANOS;
            if (slot != null && (heartbeat.isRegistration() ? slot.extend(at) : slot.renew(at))) {
                LeaseHolder holder = new LeaseHolder(node, heartbeat.session());
                slot.recordOrigin(ClientOrigin.relayed(heartbeat.address(), holder), node, at);
            }
        }
        List<HostLiveness> hosts =
                batch.hosts().stream()
                        .map(
                                host ->
                                        new HostLiveness(
                                                ClientOrigin.unrelay(host.name(), selfHolder()),
                                                host.missing(),
                                                host.missedAgeMs() < 0
                                                        ? Long.MIN_VALUE
                                                        : sentAt - host.missedAgeMs() * NANOS,
                                                host.late(),
                                                sentAt - host.heartbeatAgeMs() * NANOS))
                        .toList();
        peers.onBatch(node, arrived, sentAt, batch.complete(), batch.counts(), hosts);
        if (batch.stalledMs() > 0) {
            peers.onPeerStall(node, batch.stalledMs() * NANOS);
        }
        for (SessionEnd end : batch.sessionEnds()) {
            sessionEndListener.onSessionEnded(
                    end.key(), end.registration(), new LeaseHolder(node, end.session()));
        }
        suspendedByNode.put(node, new SuspensionReport(batch.suspended(), arrived));
    }
}
