package io.mainstay.kv.service;

import io.mainstay.common.Result;
import io.mainstay.common.codec.FieldCodec;
import io.mainstay.kernel.group.MachineId;
import io.mainstay.kernel.group.RaftGroup;
import io.mainstay.kernel.rpc.PeerRpc;
import io.mainstay.kernel.rpc.RpcMethod;
import io.mainstay.kernel.runtime.EncodedCommand;
import io.mainstay.kernel.runtime.LeaderCalls;
import io.mainstay.kernel.runtime.ServiceRuntime;
import io.mainstay.kernel.runtime.SessionTracker;
import io.mainstay.kernel.runtime.TrackedSession;
import io.mainstay.kv.api.KvError;
import io.mainstay.kv.api.KvLease;
import io.mainstay.kv.command.KvChange;
import io.mainstay.kv.command.KvCommand;
import io.mainstay.kv.command.KvLimits;
import io.mainstay.kv.state.KvMachine;
import io.mainstay.platform.Clock;

import org.jspecify.annotations.Nullable;

import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;

/// Renews and expires leases, as sessions of a [SessionTracker] whose ids are the leases' serials.
final class KvLeaseKeeper implements SessionTracker.Sessions {

    /// Returns the milliseconds since the last keep-alive of the lease with this serial.
    static final RpcMethod<Long, Long> IDLE_TIME =
            new RpcMethod<>(
                    RpcMethod.Numbers.KV_LEASE_IDLE_TIME, 3_000, FieldCodec.LONG, FieldCodec.LONG);

    private final KvMachine machine;
    private final int group;
    private final LeaderCalls leader;
    private final Supplier<KvLimits> limits;
    private final SessionTracker tracker;

    KvLeaseKeeper(
            KvMachine machine,
            RaftGroup group,
            Clock clock,
            PeerRpc rpc,
            ServiceRuntime runtime,
            Supplier<KvLimits> limits) {
        this.machine = machine;
        this.group = group.id();
        this.leader = runtime.leaderCalls();
        this.limits = limits;
        tracker = new SessionTracker(clock, this, group, rpc, RpcMethod.Numbers.KV_KEEP_ALIVES);
        leader.serve(
                IDLE_TIME,
                (_, serial, done) ->
                        done.accept(
                                tracker.isLeader()
                                        ? new Result.Applied<>(tracker.idleMs(serial))
                                        : LeaderCalls.notLeader(group.id())));
        runtime.every(ServiceRuntime.TICK, () -> tracker.tick(clock.nanoTime()));
    }

    boolean isLeader() {
        return tracker.isLeader();
    }

    long expiredCount() {
        return tracker.expiredCount();
    }

    void keepAlive(KvLease lease, Consumer<Result<KvLease>> done) {
        tracker.heartbeat(
                lease.serial(),
                liveness ->
                        done.accept(
                                switch (liveness) {
                                    case ALIVE -> new Result.Applied<>(lease);
                                    case ENDED -> KvError.leaseNotFound(lease.id());
                                    case UNCONFIRMED -> LeaderCalls.notLeader(group);
                                }));
    }

    void remainingMs(KvLease lease, Consumer<Result<Long>> done) {
        leader.callIdempotent(
                group,
                IDLE_TIME,
                lease.serial(),
                result ->
                        done.accept(
                                result.map(idleMs -> Math.max(0, lease.terms().ttlMs() - idleMs))));
    }

    @Override
    public boolean contains(long serial) {
        return machine.state().expiringLease(serial) != null;
    }

    @Override
    public int count() {
        return machine.state().expiring().size();
    }

    @Override
    public Stream<TrackedSession> stream() {
        return machine.state().expiring().asList().stream()
                .map(lease -> new TrackedSession(lease.serial(), lease.terms().ttlMs(), 0));
    }

    @Override
    public MachineId machine() {
        return MachineId.KV;
    }

    @Override
    public @Nullable EncodedCommand expire(TrackedSession session) {
        KvLease lease = machine.state().expiringLease(session.id());
        if (lease == null) {
            return null;
        }
        var revoke = new KvChange.Revoke(lease.id(), lease.serial());
        return EncodedCommand.of(
                KvCommand.CODEC, new KvCommand.Write(lease.store(), limits.get(), revoke), true);
    }
}
