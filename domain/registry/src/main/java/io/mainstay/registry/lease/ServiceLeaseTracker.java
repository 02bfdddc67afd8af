package io.mainstay.registry.lease;

import io.mainstay.registry.lease.LeaseTable.ServiceLeases;

import org.jspecify.annotations.Nullable;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;

/// The per-service state of the [EvictionDecider], including the counts of the current tick.
final class ServiceLeaseTracker {
    private static final long NANOS = 1_000_000L;

    /// An expired lease; `seenHeartbeat` is its last heartbeat.
    record ExpiredLease(LeaseSlot slot, long seenHeartbeat) {}

    final ProtectionAlarm alarm = new ProtectionAlarm();
    final List<ExpiredLease> expired = new ArrayList<>();
    int expected;
    int missing;

    /// Times of recent evictions of instances that were not confirmed dead. Each still counts as a
    /// missing instance.
    private final ArrayDeque<Long> unconfirmedEvictions = new ArrayDeque<>();

    // The last scan. Heartbeats only extend leases, so if it found all instances healthy, its
    // result
    // holds until the first could be missing. A million leases are too many to scan on each tick.
    private @Nullable AtomicLong scannedService;
    private long scannedVersion;
    private int scannedCount;
    private long allHealthyUntil;

    void count(
            long now, ServiceLeases leases, PeerHeartbeatTracker peers, ProtectionConfig config) {
        expired.clear();
        missing = 0;
        if (leases.version().equals(scannedService)
                && leases.version().get() == scannedVersion
                && now - allHealthyUntil <= 0) {
            expected = scannedCount;
        } else {
            scan(now, leases, peers, config);
        }
        pruneEvictions(now, config);
        expected += unconfirmedEvictions.size();
        missing += unconfirmedEvictions.size();
    }

    private void scan(
            long now, ServiceLeases leases, PeerHeartbeatTracker peers, ProtectionConfig config) {
        scannedService = leases.version();
        scannedVersion = leases.version().get();
        expected = 0;
        long minHealthyNanos = Long.MAX_VALUE;
        for (LeaseSlot slot : leases.byInstanceId().values()) {
            long healthyNanos = slot.healthyNanos(now);
            minHealthyNanos = Math.min(minHealthyNanos, healthyNanos);
            if (healthyNanos >= 0) {
                expected++;
                slot.clearSuspension();
            } else {
                countSuspect(now, slot, peers.evaluationTime(slot, now), config);
            }
        }
        scannedCount = expected;
        allHealthyUntil = now + minHealthyNanos;
    }

    /// Counts a slot that is not healthy. An instance that is confirmed dead is neither expected
    /// nor missing.
    private void countSuspect(
            long now, LeaseSlot slot, long evaluationTime, ProtectionConfig config) {
        LeaseSlot.State state = slot.inspect(evaluationTime);
        if (state == null) {
            return;
        }
        if (slot.isSuspended && now - slot.suspendedSince > config.maxSuspendMs() * NANOS) {
            slot.confirmDead();
        }
        boolean confirmedDead = slot.isConfirmedDead(state.lastHeartbeat());
        if (!confirmedDead) {
            expected++;
            missing += state.missing() ? 1 : 0;
        }
        if (state.expired()) {
            expired.add(new ExpiredLease(slot, state.lastHeartbeat()));
        } else {
            slot.clearSuspension();
        }
    }

    private void pruneEvictions(long now, ProtectionConfig config) {
        while (!unconfirmedEvictions.isEmpty()
                && now - unconfirmedEvictions.getFirst() >= config.clearAfterMs() * NANOS) {
            unconfirmedEvictions.removeFirst();
        }
    }

    void recordUnconfirmedEviction(long now) {
        unconfirmedEvictions.addLast(now);
    }

    /// Returns whether a lease has expired whose instance is not confirmed dead.
    boolean hasNewExpiry() {
        return expired.stream()
                .anyMatch(lease -> !lease.slot().isConfirmedDead(lease.seenHeartbeat()));
    }
}
