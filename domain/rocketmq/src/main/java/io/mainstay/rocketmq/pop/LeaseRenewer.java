package io.mainstay.rocketmq.pop;

import io.mainstay.rocketmq.pop.state.CursorKey;
import io.mainstay.rocketmq.pop.state.PopCommand.Settlement;
import io.mainstay.rocketmq.pop.state.PopReply;
import io.mainstay.topics.api.GroupSetting;
import io.mainstay.topics.api.TopicView;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.function.BooleanSupplier;

/// Keeps the messages of this node's push consumers invisible while they are connected. Thread-safe.
final class LeaseRenewer {
    static final long LEASE_MS = 30_000;
    private static final long RENEW_MS = 8_000;

    private static final Logger LOG = LoggerFactory.getLogger(LeaseRenewer.class);

    private record LeaseId(CursorKey cursor, long receipt) {}

    private record AttemptId(int topic, String group, String id) {}

    private record Lease(
            PopGroup group,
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
    private final Map<AttemptId, CompletableFuture<List<PoppedMessage>>> waiting =
            new ConcurrentHashMap<>();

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
            PopGroup group,
            TopicView topic,
            GroupQueue queue,
            long receipt,
            List<Long> offsets,
            ReceiveRequest.Push push) {
        var attempt = new AttemptId(topic.number(), queue.group(), push.attemptId());
        var lease =
                new Lease(
                        group,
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

    /// Ends an earlier request with this attempt id, which the client has abandoned, and releases its messages.
    void onAttempt(
            TopicView topic,
            String group,
            String attemptId,
            CompletableFuture<List<PoppedMessage>> result) {
        var attempt = new AttemptId(topic.number(), group, attemptId);
        var earlier = waiting.put(attempt, result);
        var _ = result.whenComplete((_, _) -> waiting.remove(attempt, result));
        if (earlier != null) {
            earlier.complete(List.of());
        }
        Lease lost;
        synchronized (this) {
            lost = byAttempt.get(attempt);
        }
        if (lost != null) {
            remove(lost);
            settle(lost, Settlement.RELEASE, 0);
        }
    }

    void tick() {
        Set<CursorKey> logged = new HashSet<>();
        for (Lease lease : due()) {
            if (!lease.isConnected().getAsBoolean()) {
                remove(lease);
            } else if (store.nowMs() - lease.takenMs() < lease.group().pushTimeoutMs()) {
                settle(lease, Settlement.HIDE, LEASE_MS);
            } else {
                remove(lease);
                settle(lease, Settlement.HIDE, 0);
                if (logged.add(lease.queue().key())) {
                    logTimeout(lease);
                }
            }
        }
    }

    private static void logTimeout(Lease lease) {
        LOG.warn(
                "Redelivering messages of queue {} of topic '{}' in namespace '{}': a push consumer of group '{}' did not ack them within {} ({} ms)",
                lease.queue().index(),
                lease.queue().topic().name(),
                lease.queue().topic().namespace(),
                lease.group().name(),
                GroupSetting.ROCKETMQ_PUSH_TIMEOUT_MS.key(),
                lease.group().pushTimeoutMs());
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

    private void settle(Lease lease, Settlement settlement, long invisibleMs) {
        var _ =
                store.settle(
                                lease.queue(),
                                lease.receipt(),
                                settlement,
                                invisibleMs,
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
