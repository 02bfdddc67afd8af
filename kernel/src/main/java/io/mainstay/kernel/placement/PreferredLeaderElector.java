package io.mainstay.kernel.placement;

import io.mainstay.common.codec.FieldCodec;
import io.mainstay.kernel.host.RaftGroups;
import io.mainstay.kernel.rpc.PeerRpc;
import io.mainstay.kernel.rpc.RpcMethod;
import io.mainstay.platform.Clock;

import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/// Transfers a data group to its [preferred leader][DataGroups#preferredLeader] on request, without
/// the delays of automatic leader balancing. Thread-safe.
public final class PreferredLeaderElector {
    /// Takes a group id. The receiver acts only if it leads that group.
    static final RpcMethod<Integer, Boolean> ELECT =
            new RpcMethod<>(
                    RpcMethod.Numbers.ELECT_PREFERRED_LEADER,
                    RpcMethod.DEFAULT_TIMEOUT_MS,
                    FieldCodec.INT,
                    RpcMethod.ACK);

    private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(10);
    private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(1);

    private static final class Election {
        final CompletableFuture<Boolean> result = new CompletableFuture<>();
        final long deadline;

        /// Confined to the thread that ticks.
        long nextAttemptAt;

        Election(long now) {
            deadline = now + TIMEOUT_NANOS;
            nextAttemptAt = now;
        }
    }

    private final RaftGroups groups;
    private final GroupDirectory directory;
    private final Supplier<DataGroups> intent;
    private final PeerRpc rpc;
    private final Clock clock;
    private final Map<Integer, Election> pending = new ConcurrentHashMap<>();

    /// Serves the requests of other nodes. The caller calls [#tick].
    public PreferredLeaderElector(
            RaftGroups groups,
            GroupDirectory directory,
            Supplier<DataGroups> intent,
            PeerRpc rpc,
            Clock clock) {
        this.groups = groups;
        this.directory = directory;
        this.intent = intent;
        this.rpc = rpc;
        this.clock = clock;
        rpc.serve(
                ELECT,
                (_, group, done) -> {
                    transfer(group);
                    done.accept(true);
                });
    }

    /// Also waits for a move of the group, but for at most ten seconds in all.
    ///
    /// @return whether the preferred leader leads the group
    public CompletableFuture<Boolean> elect(int group) {
        return pending.computeIfAbsent(group, _ -> new Election(clock.nanoTime())).result.copy();
    }

    /// Call it about ten times a second, from one thread at a time.
    public void tick() {
        pending.forEach(this::advance);
    }

    private void advance(int id, Election election) {
        DataGroups placement = intent.get();
        long now = clock.nanoTime();
        int preferred = placement.preferredLeader(id);
        int leader = directory.leader(id);
        boolean isElected = leader >= 0 && leader == preferred;
        boolean isInPlace = isInPlace(placement, id);
        if ((isElected && isInPlace)
                || directory.node(preferred) == null
                || now - election.deadline >= 0) {
            pending.remove(id);
            election.result.complete(isElected);
        } else if (!isElected && leader >= 0 && now - election.nextAttemptAt >= 0) {
            election.nextAttemptAt = now + RETRY_NANOS;
            if (leader == groups.nodeId()) {
                transfer(id);
            } else {
                rpc.call(leader, ELECT, id, _ -> {});
            }
        }
    }

    private boolean isInPlace(DataGroups placement, int id) {
        DataGroup group = placement.find(id);
        return group != null
                && !group.moving()
                && placement.constraints().pinOf(id).stream()
                        .limit(group.replicas().size())
                        .allMatch(
                                node ->
                                        group.replicas().contains(node)
                                                || directory.node(node) == null);
    }

    /// The controller must agree: it does not while the preferred leader is drained.
    private void transfer(int id) {
        DataGroups placement = intent.get();
        int preferred = placement.preferredLeader(id);
        if (preferred != groups.nodeId()
                && placement.find(id) instanceof DataGroup group
                && group.leader() == preferred
                && directory.group(id) instanceof GroupState state
                && state.leader() == groups.nodeId()
                && state.inSync().contains(preferred)) {
            groups.resign(id, preferred);
        }
    }
}
