package io.mainstay.registry.lease;

import io.mainstay.registry.api.LeaseHolder;
import io.mainstay.registry.api.RegisteredInstance;
import io.mainstay.registry.api.InstanceKey;
import io.mainstay.registry.api.LeaseTerms;
import io.mainstay.registry.api.ClientOrigin;
import io.mainstay.registry.lease.InstanceProbe.ProbeResult;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.util.Set;

/// The lease of one registration. Beats come from any thread; all else belongs to the thread of the
/// [EvictionDecider].
///
/// `lastBeat` is monotonic nanoseconds, or [#EVICTING] from the moment an eviction is proposed: the
/// change from one to the other is atomic, so a beat either comes before (and the eviction does not
/// happen) or is told to register again.
public final class LeaseSlot {
    /// Key of the metadata that names the machine an instance runs on, where addresses do not tell.
    public static final String MACHINE_METADATA_KEY = "mainstay.machine";

    /// In place of a last beat.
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

    // Who spoke for the instance, when, and when it was last spoken for after a beat was overdue.
    private volatile ClientOrigin origin = ClientOrigin.UNKNOWN;
    private volatile long lastContactAt;
    private volatile long recoveredAt;

    // When another node took it over from a session, and the node of that session; 0 if none did.
    private volatile long movedAt;
    private volatile int movedFrom;

    private volatile boolean forwardPending;

    @SuppressWarnings("unused") // through BEATS
    private long heartbeats;

    // Stall credit, see creditNanos.
    private long stallCreditNanos;
    private long backoffCreditNanos;
    private long creditGrantedAt;
    private long heartbeatsAtCredit;
    private int creditEndsAfterHeartbeats;

    // Judgement. The beat that was the last when it was made; a newer beat voids it.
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

    /// Beats since the lease is kept here; a few may be lost if two come at the same moment.
    public long heartbeats() {
        return (long) HEARTBEATS.getOpaque(this);
    }

    /// Why the eviction is held, empty if it is not. Any thread.
    public String suspendReason() {
        return suspendReason;
    }

    /// A beat, which another node may have heard before the last one here; false if an eviction is under way. Any thread, no lock.
    public boolean renew(long nowNanos) {
        while (true) {
            long before = lastHeartbeat;
            if (before == EVICTING) {
                return false;
            }
            if (LAST_HEARTBEAT.compareAndSet(this, before, later(before, nowNanos))) {
                HEARTBEATS.setOpaque(this, (long) HEARTBEATS.getOpaque(this) + 1);
                return true;
            }
        }
    }

    private static long later(long oneNanos, long otherNanos) {
        return oneNanos - otherNanos > 0 ? oneNanos : otherNanos;
    }

    /// Who spoke for the instance last holds the lease. Any thread.
    ///
    /// @param node raft id of the node that heard it
    /// @param atNanos when it did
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
                // A word that comes late, or again, also when the node that spoke since is gone.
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

    /// Whoever held the lease of the former registration holds this one.
    void inheritHolder(LeaseSlot previous) {
        origin = previous.origin;
        lastContactAt = previous.lastContactAt;
        recoveredAt = previous.recoveredAt;
        movedAt = previous.movedAt;
        movedFrom = previous.movedFrom;
    }

    /// Whether all that was heard last may be beats that waited in a socket which the client has left since: they came at once, after a silence.
    public boolean mayBeStale() {
        return lastContactAt - dueNanos(recoveredAt) < 0;
    }

    /// Whether its beats may come through one of `nodes`: the one that heard it last, or the one before while the last has heard no more than a moment's worth.
    boolean maySendVia(Set<Integer> nodes) {
        return nodes.contains(node())
                || nodes.contains(movedFrom) && lastContactAt - dueNanos(movedAt) < 0;
    }

    /// The node that heard it is gone: whoever speaks next holds the lease.
    void clearNode() {
        origin = origin.withNode(0);
        movedFrom = 0;
    }

    /// Whether the end of a session is the end of this instance. Where another node took it over a moment ago, words of the two may have crossed: then the next
    /// beat or the end of the lease tells.
    public boolean endsWith(LeaseHolder session, long nowNanos) {
        return origin.holder().equals(session)
                && !(movedFrom != 0 && nowNanos - dueNanos(movedAt) < 0);
    }

    /// Whether other nodes are to be told of a beat for the first time since [#takeForForwarding].
    public boolean markForForwarding() {
        if (forwardPending) {
            return false;
        }
        forwardPending = true;
        return true;
    }

    /// The next beat is to be told again. When the last one was, to be asked for after this; [#EVICTING] if it is being evicted.
    public long takeForForwarding() {
        forwardPending = false;
        return lastHeartbeat;
    }

    /// Raft id of the node that hears it; 0 if that is not known.
    public int node() {
        return origin.holder().node();
    }

    /// Where the last beat or the registration came from.
    public ClientOrigin origin() {
        return origin;
    }

    /// Its IP address; empty if it is not known.
    public String address() {
        return origin.address();
    }

    /// The name that the instance gives its machine; empty if it gives none.
    String machine() {
        return machine;
    }

    /// The address that the instance gives itself.
    String declaredAddress() {
        return declaredAddress;
    }

    /// When the beat after `heartbeatNanos` was due at the latest.
    long dueNanos(long heartbeatNanos) {
        return heartbeatNanos + intervalNanos + intervalNanos / 2;
    }

    /// Gives a whole new lease; also takes back an eviction that did not happen.
    public void restartLease(long nowNanos) {
        lastHeartbeat = nowNanos;
        confirmedDead = false;
        clearSuspension();
    }

    public boolean isEvicting() {
        return lastHeartbeat == EVICTING;
    }

    /// Milliseconds since the last beat. Any thread.
    public long ageMs(long nowNanos) {
        long last = lastHeartbeat;
        return last == EVICTING ? durationNanos / NANOS : (nowNanos - last) / NANOS;
    }

    /// Milliseconds until the lease ends, without credit. Any thread.
    public long remainingMs(long nowNanos) {
        return durationNanos / NANOS - ageMs(nowNanos);
    }

    /// What one look at a slot says; `lastHeartbeat` is the beat that it is about.
    record State(long lastHeartbeat, boolean expired, boolean missing) {}

    /// Null if an eviction is under way.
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

    /// True without allocation if nothing is wrong with this lease.
    boolean isHealthy(long nowNanos) {
        long last = lastHeartbeat;
        return last != EVICTING && nowNanos - last <= missingAfterNanos();
    }

    /// Missing comes before overdue, so that when the first of many leases ends, the others that fell silent with it are counted.
    private long missingAfterNanos() {
        long before = Math.max(durationNanos - intervalNanos, intervalNanos + intervalNanos / 2);
        return Math.min(durationNanos, before);
    }

    boolean beginEviction(long seenHeartbeat) {
        return LAST_HEARTBEAT.compareAndSet(this, seenHeartbeat, EVICTING);
    }

    /// A whole new lease after the server was away for `outageNanos`, with credit for those who
    /// backed off meanwhile.
    public void restartLeaseAfterOutage(long outageNanos, long nowNanos) {
        restartLease(nowNanos);
        stallCreditNanos = 0;
        backoffCreditNanos = 0;
        grantCredit(0, outageNanos, nowNanos);
    }

    /// The server did not read beats for `stallNanos`: that time does not count as silence.
    void creditStall(long stallNanos, long nowNanos) {
        grantCredit(stallNanos, stallNanos, nowNanos);
    }

    /// A stall S longer than the interval h lets stock clients time out and back off, so they get min(10 h, 2 S + 2 h) on top;
    /// several stalls add up to 10 h. Credit ends when beats come regularly again, or after max(10 h, 10 s).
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
