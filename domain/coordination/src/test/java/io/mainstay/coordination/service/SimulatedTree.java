package io.mainstay.coordination.service;

import static io.mainstay.kernel.group.SimHost.require;

import io.mainstay.common.NamespaceQuota;
import io.mainstay.common.memory.MemoryPool;
import io.mainstay.common.memory.MemoryTree;
import io.mainstay.common.memory.StoreKind;
import io.mainstay.coordination.api.CoordinationLimits;
import io.mainstay.coordination.state.CoordinationMachine;
import io.mainstay.coordination.watch.WatchManager;
import io.mainstay.kernel.group.SimHost;
import io.mainstay.kernel.rpc.PeerRpc;
import io.mainstay.kernel.rpc.SimulatedRpcNetwork;

import org.jspecify.annotations.Nullable;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// One tree on simulated nodes: the production state machine, sessions and locks, the RPCs between
/// the nodes, and the clients' shared observations.
final class SimulatedTree {

    static final long MS = 1_000_000;
    static final int SESSION_MS = 1_000;

    private final int group;
    private final TreeMap<Integer, Node> nodes = new TreeMap<>();
    private final SimulatedRpcNetwork links = new SimulatedRpcNetwork();

    /// The time at which each session's end was first published on any node.
    private final Map<Long, Long> sessionEndTimes = new HashMap<>();

    /// The highest register version that any client has seen. The next field is the highest token.
    long version = -1;

    long token;
    int grants;

    SimulatedTree(int group) {
        this.group = group;
    }

    /// One run of a node, from start to crash.
    final class Node {
        final SimHost host;
        final WatchManager watches = new WatchManager(MemoryPool.withLimit(Long.MAX_VALUE));
        final CoordinationMachine machine = new CoordinationMachine(watches);
        private @Nullable CoordinationService service;

        private Node(SimHost host) {
            this.host = host;
            machine.onSessionEnd(session -> sessionEndTimes.putIfAbsent(session, host.nanos()));
        }

        CoordinationService service() {
            if (service == null) {
                throw new IllegalStateException("not started");
            }
            return service;
        }

        private void start() {
            service =
                    new CoordinationService(
                            host.platform(),
                            machine,
                            watches,
                            host.group(group),
                            new PeerRpc(links.link(host)),
                            1,
                            new CoordinationLimits(100, SESSION_MS, 1 << 20, 1_000, 60_000),
                            MemoryTree.ofJvm(0).store(StoreKind.ZNODES),
                            NamespaceQuota.Lookup.NONE);
            host.every(CoordinationService.TICK.toNanos(), service::tick);
        }
    }

    CoordinationMachine machine(SimHost host) {
        Node node = new Node(host);
        nodes.put(host.node(), node);
        return node.machine;
    }

    void started(SimHost host) {
        Node node = nodes.get(host.node());
        if (node != null) {
            node.start();
        }
    }

    List<Node> liveNodes() {
        return nodes.values().stream().filter(node -> node.host.isAlive()).toList();
    }

    /// Checks a confirmation that the session lives for its full timeout after `requestedAt`.
    void checkConfirmation(long session, long requestedAt) {
        Long end = sessionEndTimes.get(session);
        require(
                end == null || end >= requestedAt + SESSION_MS * MS,
                "a client was promised session %x at %d, and it ended at %d",
                session,
                requestedAt,
                end);
    }

    boolean hasEnded(long session) {
        return sessionEndTimes.containsKey(session);
    }
}
