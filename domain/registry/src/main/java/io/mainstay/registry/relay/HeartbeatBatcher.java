package io.mainstay.registry.relay;

import io.mainstay.registry.api.InstanceKey;
import io.mainstay.registry.api.ClientOrigin;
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

/// Collects what this node hears and makes words of it for the nodes that lead. [#renewedSlots] and
/// [#sessionEnds] are for any thread, all else for one. No clock.
///
/// A node gets its next word when it has answered the last one, so a slow one gets fewer and larger
/// words: of an instance only the last beat waits, and a word has at most [#MAX_BATCH_ENTRIES]
/// beats. What a node did not answer is told again, to whoever leads by then.
public final class HeartbeatBatcher {

    /// Beats, and ends of sessions, in one word.
    public static final int MAX_BATCH_ENTRIES = 8_192;

    /// Of all texts in one word, which keeps it below the limit of a question.
    private static final int MAX_STRING_BYTES = 700_000;

    /// More ends than this are forgotten: leases end by themselves.
    private static final int MAX_QUEUED_SESSION_ENDS = 200_000;

    private static final long NANOS = 1_000_000L;

    private final ConcurrentLinkedQueue<LeaseSlot> renewedSlots = new ConcurrentLinkedQueue<>();
    private final ConcurrentLinkedQueue<SessionEnd> sessionEnds = new ConcurrentLinkedQueue<>();
    private final AtomicInteger queuedSessionEnds = new AtomicInteger();
    private final TreeMap<Integer, PeerQueue> queues = new TreeMap<>();
    private List<HostLiveness> hosts = List.of();

    /// What waits for one node, and what it has not answered.
    private static final class PeerQueue {
        private final ArrayDeque<LeaseSlot> heartbeats = new ArrayDeque<>();
        private final ArrayDeque<SessionEnd> ends = new ArrayDeque<>();
        private long stalledMs;
        private final List<LeaseSlot> inFlightSlots = new ArrayList<>();
        private @Nullable HeartbeatBatch inFlight;
    }

    /// An instance beat here, or was registered here.
    public void onHeartbeat(LeaseSlot slot) {
        if (slot.markForForwarding()) {
            renewedSlots.add(slot);
        }
    }

    /// A session ended here that held an instance.
    public void onSessionEnded(SessionEnd end) {
        if (queuedSessionEnds.incrementAndGet() <= MAX_QUEUED_SESSION_ENDS) {
            sessionEnds.add(end);
        } else {
            queuedSessionEnds.decrementAndGet();
        }
    }

    /// What to tell at this moment, by node. Answer each with [#onResponse].
    ///
    /// @param stalledMs how long this node stood still before this call
    /// @param nodes the others of the cluster
    /// @param leaderOf the node that judges an instance; nobody is told if it is none of `nodes`:
    ///     who leads next gives everybody a whole lease
    public SortedMap<Integer, HeartbeatBatch> nextBatches(
            long now,
            long stalledMs,
            LeaseCounts counts,
            List<Scope> suspended,
            Set<Integer> nodes,
            ToIntFunction<InstanceKey> leaderOf) {
        queues.keySet().retainAll(nodes);
        nodes.forEach(node -> queues.computeIfAbsent(node, _ -> new PeerQueue()).stalledMs += stalledMs);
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

    private HeartbeatBatch buildBatch(PeerQueue queue, long now, LeaseCounts counts, List<Scope> suspended) {
        List<Heartbeat> heartbeats = new ArrayList<>(Math.min(MAX_BATCH_ENTRIES, queue.heartbeats.size()));
        StringSizeCounter stringSizes = new StringSizeCounter();
        while (!queue.heartbeats.isEmpty() && heartbeats.size() < MAX_BATCH_ENTRIES && stringSizes.sum < MAX_STRING_BYTES) {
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
                            origin.holder().session());
            heartbeats.add(heartbeat);
            queue.inFlightSlots.add(slot);
            stringSizes.add(heartbeat.key(), heartbeat.address(), heartbeat.session());
        }
        List<SessionEnd> ends = new ArrayList<>();
        // Behind the beats that came before them.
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

    /// What the next words say of hosts.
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

    /// What the texts of a word take, each once, as [HeartbeatBatchCodec] writes them.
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

    /// @param acknowledged whether the node has the word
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
