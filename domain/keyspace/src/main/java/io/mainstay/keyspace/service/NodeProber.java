package io.mainstay.keyspace.service;

import io.mainstay.common.codec.Encoded;
import io.mainstay.common.codec.FieldCodec;
import io.mainstay.kernel.rpc.PeerRpc;
import io.mainstay.kernel.rpc.RpcMethod;
import io.mainstay.kernel.runtime.EncodedCommand;
import io.mainstay.kernel.runtime.LeaderContext;
import io.mainstay.kernel.runtime.Replica;
import io.mainstay.keyspace.command.KeyspaceCommand;
import io.mainstay.keyspace.state.CommandOutcome;
import io.mainstay.keyspace.state.KeyspaceMachine;
import io.mainstay.keyspace.view.ClusterClients;

import java.time.Duration;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;

/// The leader's failure detector. It drops the clients of a failed node, and takes over as master
/// from it. A false alarm is harmless, because a live node registers its clients again. Thread-safe.
final class NodeProber {
    /// @param run the id that owns the node's clients in the group, or 0 if it has no replica
    @Encoded
    record Health(boolean isHealthy, long run) {}

    /// Takes a group id.
    static final RpcMethod<Integer, Health> HEALTH =
            new RpcMethod<>(
                    RpcMethod.Numbers.KEYSPACE_IS_HEALTHY,
                    RpcMethod.DEFAULT_TIMEOUT_MS,
                    FieldCodec.INT,
                    FieldCodec.of(Health.class));

    private static final Duration INTERVAL = Duration.ofMillis(500);

    private final Replica<KeyspaceMachine, CommandOutcome> replica;
    private final PeerRpc rpc;
    private final Set<Integer> probing = ConcurrentHashMap.newKeySet();
    private volatile boolean isClosed;

    NodeProber(Replica<KeyspaceMachine, CommandOutcome> replica, KeyspaceHost host) {
        this.replica = replica;
        this.rpc = host.rpc();
    }

    AutoCloseable start(LeaderContext<KeyspaceMachine, CommandOutcome> term) {
        probe();
        term.every(INTERVAL, this::probe);
        return () -> isClosed = true;
    }

    private void probe() {
        ClusterClients clients = replica.machine().view().clients();
        if (!clients.hasLevel6()) {
            return;
        }
        Set<Integer> nodes = new TreeSet<>(Set.of(clients.master()));
        clients.runs().values().forEach(run -> nodes.add(run.node()));
        for (int node : nodes) {
            if (node != rpc.transport().self() && probing.add(node)) {
                rpc.call(
                        node,
                        HEALTH,
                        replica.id(),
                        health -> {
                            probing.remove(node);
                            if (isClosed) {
                                return;
                            }
                            health.ifPresent(known -> dropEndedRuns(clients, node, known.run));
                            if (!health.map(Health::isHealthy).orElse(false)) {
                                onFailed(node);
                            }
                        });
            }
        }
    }

    /// @param clients from before the probe, so that they include no later run
    private void dropEndedRuns(ClusterClients clients, int node, long presentRun) {
        clients.runs()
                .forEach(
                        (id, run) -> {
                            if (run.node() == node && id != presentRun) {
                                write(new KeyspaceCommand.DropClients(id, true));
                            }
                        });
    }

    private void onFailed(int node) {
        ClusterClients clients = replica.machine().view().clients();
        if (clients.master() == node) {
            write(new KeyspaceCommand.SetMaster(rpc.transport().self()));
        }
        boolean isRemoved = !rpc.transport().others().contains(node);
        clients.runs()
                .forEach(
                        (id, run) -> {
                            if (run.node() == node && (isRemoved || !run.isDropped())) {
                                write(new KeyspaceCommand.DropClients(id, isRemoved));
                            }
                        });
    }

    private void write(KeyspaceCommand command) {
        replica.writeAsLeader(EncodedCommand.of(KeyspaceCommand.CODEC, command, true), _ -> {});
    }
}
