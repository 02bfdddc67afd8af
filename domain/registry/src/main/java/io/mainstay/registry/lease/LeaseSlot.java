package io.mainstay.registry.lease;

import io.mainstay.registry.api.ClientOrigin;
import io.mainstay.registry.api.InstanceKey;
import io.mainstay.registry.api.LeaseHolder;
import io.mainstay.registry.api.LeaseTerms;
import io.mainstay.registry.api.RegisteredInstance;
import io.mainstay.registry.lease.InstanceProbe.ProbeResult;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.util.Set;

/// The lease of one registration. Heartbeats arrive on any thread; all other state is confined to
/// the thread of the [EvictionDecider].
///
/// `lastHeartbeat` is in monotonic nanoseconds, or [#EVICTING] once an eviction is proposed. That
/// transition is atomic, so a heartbeat either comes first and prevents the eviction, or fails and
/// makes the client register again.
public final class LeaseSlot {
    /// The metadata key that names an instance's machine, for cases where the address does not
    /// identify it.
    public static final String MACHINE_METADATA_KEY = "mainstay.machine";

    /// The value of `lastHeartbeat` while an eviction is pending.
    public static final long EVICTING = Long.MIN_VALUE;

    private static final long NANOS = 1_000_000L;
    private static final long MIN_CREDIT_NANOS = 10_000 * NANOS;

    private static final VarHandle LAST_HEARTBEAT;
    private static final VarHandle HEARTBEATS;

    static {
        try {
            MethodHandles.Lookup lookup = MethodHandles.lookup();
            LAST_HEARTBEAT = lookup.findVarHandle(LeaseSlot.class, "lastHeartbeat", long.class);
            HEARTBEATS = lookup.findVarHandle(LeaseSlot.class, "heartbeats", long.class);
        } catch (ReflectiveOperationException e) {
            throw new ExceptionInInitializerError(e);
        }
    }

    private final InstanceKey key;
    private final long registration;
    private final long ownerStampMs;
    private final long intervalNanos;
    private final long durationNanos;
    private final String machine;
    private final String declaredAddress;

    private volatile long lastHeartbeat;

    // The origin and time of the last heartbeat or registration, and the last time that one arrived
    // after an overdue heartbeat.
    private volatile ClientOrigin origin = ClientOrigin.UNKNOWN;
    private volatile long lastContactAt;
    private volatile long recoveredAt;

    // When the lease moved from a session to another node, and the node of that session; 0 if it
    // never moved.
    private volatile long movedAt;
    private volatile int movedFrom;

    private volatile boolean forwardPending;

    @SuppressWarnings("unused") // accessed through HEARTBEATS
    private long heartbeats;

    // Stall credit, see creditNanos.
    private long stallCreditNanos;
    private long backoffCreditNanos;
    private long creditGrantedAt;
    private long heartbeatsAtCredit;
    private int creditEndsAfterHeartbeats;

    // The decider's state. A death confirmation records the last heartbeat at that time; a newer
    // heartbeat voids it.
    boolean confirmedDead;
    boolean probing;
    long confirmedDeadHeartbeat;
    long suspendedSince;
    long probedAt;
    boolean isSuspended;
    boolean probed;
    volatile String suspendReason = "";

    public LeaseSlot(RegisteredInstance instance, long nowNanos) {
        LeaseTerms lease = instance.lease();
        this.key = instance.key();
        this.registration = instance.registration();
        this.ownerStampMs = instance.ownerStampMs();
        this.machine = instance.metadata().getOrDefault(MACHINE_METADATA_KEY, "");
        this.declaredAddress = instance.ip().isEmpty() ? instance.host() : instance.ip();
        this.intervalNanos = lease.intervalMs() * NANOS;
        this.durationNanos = lease.durationMs() * NANOS;
        this.lastHeartbeat = nowNanos;
        this.lastContactAt = nowNanos;
        this.recoveredAt = nowNanos - 2 * intervalNanos;
    }

    public InstanceKey key() {
        return key;
    }

    public long registration() {
        return registration;
    }

    public long ownerStampMs() {
        return ownerStampMs;
    }

    /// Returns the number of heartbeats since this slot was created. Concurrent heartbeats may be
    /// undercounted.
    public long heartbeats() {
        return (long) HEARTBEATS.getOpaque(this);
    }

    /// Returns why the eviction is suspended, or an empty string. Callable from any thread.
    public String suspendReason() {
        return suspendReason;
    }

    /// Records a heartbeat, which may be older than the last one if another node forwarded it.
    /// Returns false if an eviction is pending. Lock-free; callable from any thread.
    public boolean renew(long nowNanos) {
        if (!extend(nowNanos)) {
            return false;
        }
        HEARTBEATS.setOpaque(this, (long) HEARTBEATS.getOpaque(this) + 1);
        return true;
    }

    /// Like [#renew], but counts no heartbeat. For a registration that another node forwarded.
    public boolean extend(long nowNanos) {
        while (true) {
            long before = lastHeartbeat;
            if (before == EVICTING) {
                return false;
            }
            if (LAST_HEARTBEAT.compareAndSet(this, before, later(before, nowNanos))) {
                return true;
            }
        }
    }

    private static long later(long oneNanos, long otherNanos) {
        return oneNanos - otherNanos > 0 ? oneNanos : otherNanos;
    }

    /// Records the origin of a heartbeat or registration. The most recent sender holds the lease.
    /// Callable from any thread.
    ///
    /// @param node raft id of the node that received it
    /// @param atNanos when that node received it
    public void recordOrigin(ClientOrigin sender, int node, long atNanos) {
        if (atNanos - dueNanos(lastContactAt) > 0) {
            recoveredAt = atNanos;
        }
        if (origin.matches(sender, node)) {
            lastContactAt = later(lastContactAt, atNanos);
            return;
        }
        synchronized (this) {
            LeaseHolder before = origin.holder();
            if (origin != ClientOrigin.UNKNOWN && before.node() != node) {
                // Ignore a delayed or duplicate batch, even if the node with the newer heartbeat
                // has been lost since.
                if (atNanos - lastContactAt < 0) {
                    return;
                }
                if (before.node() != 0 && !before.session().isEmpty()) {
                    movedAt = atNanos;
                    movedFrom = before.node();
                }
            }
            origin = sender.withNode(node);
            lastContactAt = atNanos;
        }
    }

    /// Copies the holder from the lease of the previous registration.
    void inheritHolder(LeaseSlot previous) {
        origin = previous.origin;
        lastContactAt = previous.lastContactAt;
        recoveredAt = previous.recoveredAt;
        movedAt = previous.movedAt;
        movedFrom = previous.movedFrom;
    }

    /// Returns whether the latest heartbeats may have been buffered in a socket that the client has
    /// since abandoned: they arrived in a burst after a gap.
    public boolean mayBeStale() {
        return lastContactAt - dueNanos(recoveredAt) < 0;
    }

    /// Returns whether heartbeats may be arriving through one of `nodes`. That is the node that
    /// received the last one, or the previous node if the lease has only just moved.
    boolean maySendVia(Set<Integer> nodes) {
        return nodes.contains(node())
                || nodes.contains(movedFrom) && lastContactAt - dueNanos(movedAt) < 0;
    }

    /// Forgets the holder's node after it was lost. The next sender becomes the holder.
    void clearNode() {
        origin = origin.withNode(0);
        movedFrom = 0;
    }

    /// Returns whether the end of `session` evicts this instance. If the lease has only just moved
    /// between nodes, their batches may have crossed; the next heartbeat or the lease expiry then
    /// decides.
    public boolean endsWith(LeaseHolder session, long nowNanos) {
        return origin.holder().equals(session)
                && !(movedFrom != 0 && nowNanos - dueNanos(movedAt) < 0);
    }

    /// Marks a heartbeat for forwarding. Returns true only for the first call since
    /// [#takeForForwarding].
    public boolean markForForwarding() {
        if (forwardPending) {
            return false;
        }
        forwardPending = true;
        return true;
    }

    /// Clears the forwarding mark, then returns the time of the last heartbeat, or [#EVICTING]. In
    /// this order, a concurrent heartbeat is either included or marks the slot again.
    public long takeForForwarding() {
        forwardPending = false;
        return lastHeartbeat;
    }

    /// Returns the raft id of the node that receives the heartbeats; 0 if unknown.
    public int node() {
        return origin.holder().node();
    }

    /// Returns the origin of the last heartbeat or registration.
    public ClientOrigin origin() {
        return origin;
    }

    /// Returns the IP address of the origin; empty if unknown.
    public String address() {
        return origin.address();
    }

    /// Returns the machine name that the instance declares; empty if none.
    String machine() {
        return machine;
    }

    /// Returns the address that the instance declares for itself.
    String declaredAddress() {
        return declaredAddress;
    }

    /// Returns the deadline of the heartbeat after `heartbeatNanos`.
    long dueNanos(long heartbeatNanos) {
        return heartbeatNanos + intervalNanos + intervalNanos / 2;
    }

    /// Grants a full lease from now. Also cancels the pending state of a failed eviction.
    public void restartLease(long nowNanos) {
        lastHeartbeat = nowNanos;
        confirmedDead = false;
        clearSuspension();
    }

    public boolean isEvicting() {
        return lastHeartbeat == EVICTING;
    }

    /// Returns the milliseconds since the last heartbeat. Callable from any thread.
    public long ageMs(long nowNanos) {
        long last = lastHeartbeat;
        return last == EVICTING ? durationNanos / NANOS : (nowNanos - last) / NANOS;
    }

    /// Returns the milliseconds until the lease expires, ignoring credit. Callable from any thread.
    public long remainingMs(long nowNanos) {
        return durationNanos / NANOS - ageMs(nowNanos);
    }

    /// The state of a slot at one moment, based on the heartbeat `lastHeartbeat`.
    record State(long lastHeartbeat, boolean expired, boolean missing) {}

    /// Returns the slot's state, or null if an eviction is pending.
    @org.jspecify.annotations.Nullable
    State inspect(long nowNanos) {
        long last = lastHeartbeat;
        if (last == EVICTING) {
            return null;
        }
        long idleNanos = nowNanos - last;
        if (idleNanos <= missingAfterNanos()) {
            return new State(last, false, false);
        }
        idleNanos -= creditNanos(nowNanos);
        return new State(last, idleNanos > durationNanos, idleNanos > missingAfterNanos());
    }

    /// Returns the time until the instance is missing if it sends no heartbeat. Negative if it may be
    /// missing now, or is being evicted. Does not allocate.
    long healthyNanos(long nowNanos) {
        long last = lastHeartbeat;
        return last == EVICTING ? -1 : missingAfterNanos() - (nowNanos - last);
    }

    /// An instance counts as missing before its lease expires. So when the first of many leases
    /// expires, the instances that stopped at the same time are already counted.
    private long missingAfterNanos() {
        long before = Math.max(durationNanos - intervalNanos, intervalNanos + intervalNanos / 2);
        return Math.min(durationNanos, before);
    }

    boolean beginEviction(long seenHeartbeat) {
        return LAST_HEARTBEAT.compareAndSet(this, seenHeartbeat, EVICTING);
    }

    /// Grants a full lease after the server was down for `outageNanos`, plus credit for clients
    /// that backed off meanwhile.
    public void restartLeaseAfterOutage(long outageNanos, long nowNanos) {
        restartLease(nowNanos);
        stallCreditNanos = 0;
        backoffCreditNanos = 0;
        grantCredit(0, outageNanos, nowNanos);
    }

    /// Excludes `stallNanos`, during which the server read no heartbeats, from the time since the
    /// last heartbeat.
    void creditStall(long stallNanos, long nowNanos) {
        grantCredit(stallNanos, stallNanos, nowNanos);
    }

    /// A stall S longer than the heartbeat interval h makes stock clients time out and back off, so
    /// they get an extra min(10 h, 2 S + 2 h). Several stalls add up to at most 10 h. The credit
    /// ends when heartbeats are regular again, or after max(10 h, 10 s).
    private void grantCredit(long excludedNanos, long stallNanos, long nowNanos) {
        creditNanos(nowNanos);
        boolean backsOff = stallNanos > intervalNanos;
        long granted = backsOff ? 2 * stallNanos + 2 * intervalNanos : 0;
        stallCreditNanos += excludedNanos;
        backoffCreditNanos = Math.min(10 * intervalNanos, backoffCreditNanos + granted);
        creditGrantedAt = nowNanos;
        heartbeatsAtCredit = heartbeats();
        creditEndsAfterHeartbeats = backoffCreditNanos > 0 ? 3 : 1;
    }

    private long creditNanos(long nowNanos) {
        long sum = stallCreditNanos + backoffCreditNanos;
        if (sum != 0
                && (nowNanos - creditGrantedAt > Math.max(10 * intervalNanos, MIN_CREDIT_NANOS)
                        || heartbeats() - heartbeatsAtCredit >= creditEndsAfterHeartbeats)) {
            stallCreditNanos = 0;
            backoffCreditNanos = 0;
            return 0;
        }
        return sum;
    }

    void confirmDead() {
        confirmedDead = true;
        confirmedDeadHeartbeat = lastHeartbeat;
    }

    boolean isConfirmedDead(long seenHeartbeat) {
        confirmedDead = confirmedDead && confirmedDeadHeartbeat == seenHeartbeat;
        return confirmedDead;
    }

    void suspendEviction(long nowNanos, String reason) {
        if (!isSuspended) {
            isSuspended = true;
            suspendedSince = nowNanos;
        }
        suspendReason = reason;
    }

    void clearSuspension() {
        isSuspended = false;
        if (!suspendReason.isEmpty()) {
            suspendReason = "";
        }
    }

    void onProbeResult(ProbeResult verdict) {
        probing = false;
        if (verdict == ProbeResult.REFUSED && isSuspended) {
            confirmDead();
        }
    }
}
