package io.mainstay.rocketmq.pop;

import io.mainstay.rocketmq.pop.state.CursorKey;
import io.mainstay.rocketmq.pop.state.PopCommand.Settlement;
import io.mainstay.rocketmq.pop.state.PopReply;
import io.mainstay.topics.api.TopicView;

import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.function.BooleanSupplier;

/// Keeps the messages of this node's push consumers invisible while they are connected. Thread-safe.
final class LeaseRenewer {
    static final long LEASE_MS = 30_000;
    private static final long RENEW_MS = 8_000;

    /// Longer than a FIFO consumer's 16 retries in place, and the bound for a listener that hangs.
    private static final long MAX_LIFETIME_MS = Duration.ofHours(6).toMillis();

    private record LeaseId(CursorKey cursor, long receipt) {}

    private record AttemptId(int topic, String group, String id) {}

    private record Lease(
            GroupQueue queue,
            long receipt,
            Set<Long> offsets,
            AttemptId attempt,
            BooleanSupplier isConnected,
            long takenMs) {
        LeaseId id() {
            return new LeaseId(queue.key(), receipt);
        }
    }

    private final CursorStore store;

    // Guarded by this.
    private final Map<LeaseId, Lease> leases = new LinkedHashMap<>();
    private final Map<AttemptId, Lease> byAttempt = new HashMap<>();
    private long renewedMs;

    LeaseRenewer(CursorStore store) {
        this.store = store;
        this.renewedMs = store.nowMs();
    }

    /// @param topic the subscribed topic
    synchronized void add(
            TopicView topic,
            GroupQueue queue,
            long receipt,
            List<Long> offsets,
            ReceiveRequest.Push push) {
        var attempt = new AttemptId(topic.number(), queue.group(), push.attemptId());
        var lease =
                new Lease(
                        queue,
                        receipt,
                        new ConcurrentSkipListSet<>(offsets),
                        attempt,
                        push.isConnected(),
                        store.nowMs());
        leases.put(lease.id(), lease);
        if (!push.attemptId().isEmpty()) {
            byAttempt.put(attempt, lease);
        }
    }

    /// Stops renewing messages that the consumer has finished with.
    synchronized void end(GroupQueue queue, long receipt, List<Long> offsets) {
        Lease lease = leases.get(new LeaseId(queue.key(), receipt));
        if (lease != null && lease.offsets().removeAll(offsets) && lease.offsets().isEmpty()) {
            remove(lease);
        }
    }

    /// Releases the messages of an earlier request with this attempt id, whose response was lost.
    void onAttempt(TopicView topic, String group, String attemptId) {
        Lease lost;
        synchronized (this) {
            lost = byAttempt.get(new AttemptId(topic.number(), group, attemptId));
        }
        if (lost != null) {
            remove(lost);
            settle(lost, Settlement.RELEASE);
        }
    }

    void tick() {
        for (Lease lease : due()) {
            if (lease.isConnected().getAsBoolean()
                    && store.nowMs() - lease.takenMs() < MAX_LIFETIME_MS) {
                settle(lease, Settlement.HIDE);
            } else {
                remove(lease);
            }
        }
    }

    private synchronized List<Lease> due() {
        if (store.nowMs() - renewedMs < RENEW_MS) {
            return List.of();
        }
        long previousMs = renewedMs;
        renewedMs = store.nowMs();
        return leases.values().stream()
                .filter(lease -> lease.takenMs() - previousMs < RENEW_MS / 2)
                .toList();
    }

    private void settle(Lease lease, Settlement settlement) {
        var _ =
                store.settle(
                                lease.queue(),
                                lease.receipt(),
                                settlement,
                                LEASE_MS,
                                List.copyOf(lease.offsets()))
                        .thenAccept(
                                status -> {
                                    if (status != PopReply.Status.DONE) {
                                        remove(lease);
                                    }
                                });
    }

    private synchronized void remove(Lease lease) {
        leases.remove(lease.id());
        byAttempt.remove(lease.attempt(), lease);
    }
}
