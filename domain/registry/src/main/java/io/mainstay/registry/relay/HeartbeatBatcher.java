package io.mainstay.registry.relay;

import io.mainstay.registry.api.ClientOrigin;
import io.mainstay.registry.api.InstanceKey;
import io.mainstay.registry.api.ProtectionView.Scope;
import io.mainstay.registry.lease.HostLiveness;
import io.mainstay.registry.lease.LeaseCounts;
import io.mainstay.registry.lease.LeaseSlot;
import io.mainstay.registry.relay.HeartbeatBatch.Heartbeat;
import io.mainstay.registry.relay.HeartbeatBatch.SessionEnd;

import org.jspecify.annotations.Nullable;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.ToIntFunction;

/// Collects the heartbeats that this node receives, and builds batches for the leaders.
/// [#onHeartbeat] and [#onSessionEnded] are callable from any thread; everything else is confined
/// to one. Has no clock.
///
/// At most one batch per node is in flight, so a slow node gets fewer, larger batches. Only the
/// last heartbeat of each instance is queued, and a batch has at most [#MAX_BATCH_ENTRIES]
/// heartbeats. The contents of an unacknowledged batch are resent to the current leader.
public final class HeartbeatBatcher {

    /// Maximum heartbeats, and maximum session ends, in one batch.
    public static final int MAX_BATCH_ENTRIES = 8_192;

    /// Maximum bytes of all strings in one batch. Keeps the batch below the size limit of an RPC
    /// request.
    private static final int MAX_STRING_BYTES = 700_000;

    /// Further session ends are dropped; their leases expire anyway.
    private static final int MAX_QUEUED_SESSION_ENDS = 200_000;

    private static final long NANOS = 1_000_000L;

    private final ConcurrentLinkedQueue<LeaseSlot> renewedSlots = new ConcurrentLinkedQueue<>();
    private final ConcurrentLinkedQueue<SessionEnd> sessionEnds = new ConcurrentLinkedQueue<>();
    private final AtomicInteger queuedSessionEnds = new AtomicInteger();
    private final TreeMap<Integer, PeerQueue> queues = new TreeMap<>();
    private List<HostLiveness> hosts = List.of();

    /// The queued entries and the in-flight batch for one node.
    private static final class PeerQueue {
        private final ArrayDeque<LeaseSlot> heartbeats = new ArrayDeque<>();
        private final ArrayDeque<SessionEnd> ends = new ArrayDeque<>();
        private long stalledMs;
        private final List<LeaseSlot> inFlightSlots = new ArrayList<>();
        private @Nullable HeartbeatBatch inFlight;
    }

    /// Queues an instance that sent a heartbeat to this node or registered here.
    public void onHeartbeat(LeaseSlot slot) {
        if (slot.markForForwarding()) {
            renewedSlots.add(slot);
        }
    }

    /// Queues an instance whose session on this node ended.
    public void onSessionEnded(SessionEnd end) {
        if (queuedSessionEnds.incrementAndGet() <= MAX_QUEUED_SESSION_ENDS) {
            sessionEnds.add(end);
        } else {
            queuedSessionEnds.decrementAndGet();
        }
    }

    /// Returns the batches to send now, by node. Report the result of each to [#onResponse].
    ///
    /// @param stalledMs how long this node stalled before this call
    /// @param nodes the nodes that get batches
    /// @param leaderOf returns the leader of an instance's raft group. If that is not in `nodes`,
    ///     nothing is sent, because the next leader restarts all leases
    public SortedMap<Integer, HeartbeatBatch> nextBatches(
            long now,
            long stalledMs,
            LeaseCounts counts,
            List<Scope> suspended,
            Set<Integer> nodes,
            ToIntFunction<InstanceKey> leaderOf) {
        queues.forEach(
                (node, queue) -> {
                    if (!nodes.contains(node)) {
                        requeue(node, queue);
                    }
                });
        queues.keySet().retainAll(nodes);
        nodes.forEach(
                node -> queues.computeIfAbsent(node, _ -> new PeerQueue()).stalledMs += stalledMs);
        distribute(leaderOf);
        TreeMap<Integer, HeartbeatBatch> batches = new TreeMap<>();
        queues.forEach(
                (node, queue) -> {
                    if (queue.inFlight == null) {
                        HeartbeatBatch batch = buildBatch(queue, now, counts, suspended);
                        queue.inFlight = batch;
                        batches.put(node, batch);
                    }
                });
        return batches;
    }

    /// Takes back the entries for a node that no longer gets batches. A queued slot is still marked,
    /// so dropping it would stop the forwarding of all its later heartbeats.
    private void requeue(int node, PeerQueue queue) {
        onResponse(node, false);
        renewedSlots.addAll(queue.heartbeats);
        queue.ends.forEach(this::onSessionEnded);
    }

    private void distribute(ToIntFunction<InstanceKey> leaderOf) {
        for (LeaseSlot slot = renewedSlots.poll(); slot != null; slot = renewedSlots.poll()) {
            PeerQueue queue = queues.get(leaderOf.applyAsInt(slot.key()));
            if (queue == null) {
                slot.takeForForwarding();
            } else {
                queue.heartbeats.add(slot);
            }
        }
        for (SessionEnd end = sessionEnds.poll(); end != null; end = sessionEnds.poll()) {
            queuedSessionEnds.decrementAndGet();
            PeerQueue queue = queues.get(leaderOf.applyAsInt(end.key()));
            if (queue != null) {
                queue.ends.add(end);
            }
        }
    }

    private HeartbeatBatch buildBatch(
            PeerQueue queue, long now, LeaseCounts counts, List<Scope> suspended) {
        List<Heartbeat> heartbeats =
                new ArrayList<>(Math.min(MAX_BATCH_ENTRIES, queue.heartbeats.size()));
        StringSizeCounter stringSizes = new StringSizeCounter();
        while (!queue.heartbeats.isEmpty()
                && heartbeats.size() < MAX_BATCH_ENTRIES
                && stringSizes.sum < MAX_STRING_BYTES) {
            LeaseSlot slot = queue.heartbeats.remove();
            long last = slot.takeForForwarding();
            if (last == LeaseSlot.EVICTING) {
                continue;
            }
            ClientOrigin origin = slot.origin();
            Heartbeat heartbeat =
                    new Heartbeat(
                            slot.key(),
                            Math.max(0, (now - last) / NANOS),
                            origin.address(),
                            origin.holder().session(),
                            slot.heartbeats() == 0);
            heartbeats.add(heartbeat);
            queue.inFlightSlots.add(slot);
            stringSizes.add(heartbeat.key(), heartbeat.address(), heartbeat.session());
        }
        List<SessionEnd> ends = new ArrayList<>();
        // Session ends are sent only after the heartbeats that preceded them.
        while (queue.heartbeats.isEmpty()
                && !queue.ends.isEmpty()
                && ends.size() < MAX_BATCH_ENTRIES
                && stringSizes.sum < MAX_STRING_BYTES) {
            SessionEnd end = queue.ends.remove();
            ends.add(end);
            stringSizes.add(end.key(), "", end.session());
        }
        HeartbeatBatch batch =
                new HeartbeatBatch(
                        now,
                        queue.heartbeats.isEmpty(),
                        queue.stalledMs,
                        counts,
                        suspended,
                        heartbeats,
                        ends,
                        hosts(now));
        queue.stalledMs = 0;
        return batch;
    }

    /// Sets the host liveness data for the next batches.
    public void setHosts(List<HostLiveness> seen) {
        hosts = seen;
    }

    private List<HeartbeatBatch.Host> hosts(long now) {
        return hosts.stream()
                .map(
                        host ->
                                new HeartbeatBatch.Host(
                                        host.host(),
                                        host.missing(),
                                        host.late()
                                                ? Math.max(0, (now - host.missedNanos()) / NANOS)
                                                : -1,
                                        host.late(),
                                        Math.max(0, (now - host.lastHeartbeatNanos()) / NANOS)))
                .toList();
    }

    /// Sums the bytes of a batch's strings, counting a shared string once, as [HeartbeatBatchCodec]
    /// writes it.
    private static final class StringSizeCounter {
        private final Set<String> seen = new HashSet<>();
        private int sum;

        void add(InstanceKey key, String address, String session) {
            sum += utf8(key.instanceId());
            for (String text : new String[] {key.namespace(), key.service(), address, session}) {
                sum += seen.add(text) ? utf8(text) : 0;
            }
        }

        private static int utf8(String text) {
            int bytes = 0;
            for (int i = 0; i < text.length(); i++) {
                char c = text.charAt(i);
                bytes += c < 0x80 ? 1 : c < 0x800 ? 2 : 3;
            }
            return bytes;
        }
    }

    /// @param acknowledged whether the node received the batch
    public void onResponse(int node, boolean acknowledged) {
        PeerQueue queue = queues.get(node);
        if (queue == null || queue.inFlight == null) {
            return;
        }
        HeartbeatBatch batch = queue.inFlight;
        queue.inFlight = null;
        if (!acknowledged) {
            queue.stalledMs += batch.stalledMs();
            queue.inFlightSlots.forEach(this::onHeartbeat);
            batch.sessionEnds().forEach(this::onSessionEnded);
        }
        queue.inFlightSlots.clear();
    }
}
