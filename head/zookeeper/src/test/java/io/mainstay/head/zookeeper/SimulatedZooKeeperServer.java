package io.mainstay.head.zookeeper;

import io.mainstay.common.NamespaceQuota;
import io.mainstay.common.memory.MemoryPool;
import io.mainstay.common.memory.MemoryTree;
import io.mainstay.common.memory.StoreKind;
import io.mainstay.coordination.api.Coordination;
import io.mainstay.coordination.api.CoordinationLimits;
import io.mainstay.coordination.service.CoordinationService;
import io.mainstay.coordination.state.CoordinationMachine;
import io.mainstay.coordination.watch.WatchManager;
import io.mainstay.head.base.Authenticator;
import io.mainstay.kernel.group.SimHost;
import io.mainstay.kernel.rpc.PeerRpc;
import io.mainstay.kernel.rpc.RpcTransport;

import org.jspecify.annotations.Nullable;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.Map;

/// One run of a simulated node, with a tree and a ZooKeeper head.
final class SimulatedZooKeeperServer {

    static final long MS = 1_000_000;
    static final int SESSION_MS = 1_000;
    private static final long TICK = 100 * MS;

    /// A tenth of the production interval, because the simulation runs for only ten seconds.
    private static final long READ_ONLY_CHECK_INTERVAL = 100 * MS;

    final SimHost host;
    final WatchManager watches = new WatchManager(MemoryPool.withLimit(Long.MAX_VALUE));
    final CoordinationMachine machine = new CoordinationMachine(watches);
    private @Nullable ZooKeeperHead head;

    SimulatedZooKeeperServer(SimHost host) {
        this.host = host;
    }

    void start(int group, RpcTransport link) {
        CoordinationService service =
                new CoordinationService(
                        host.platform(),
                        machine,
                        watches,
                        host.group(group),
                        new PeerRpc(link),
                        1,
                        new CoordinationLimits(100, SESSION_MS, 1 << 20, 1_000, 60_000),
                        MemoryTree.ofJvm(0).store(StoreKind.ZNODES),
                        NamespaceQuota.Lookup.NONE);
        host.every(TICK, service::tick);
        Coordination coordination = withoutIterationBatching(service);
        ZooKeeperConnectionRegistry clients = new ZooKeeperConnectionRegistry(Integer.MAX_VALUE);
        coordination.onSessionEnd(clients::onSessionEnded);
        ReadOnlyModeTracker readOnlyMode = new ReadOnlyModeTracker(coordination, clients);
        host.every(READ_ONLY_CHECK_INTERVAL, readOnlyMode::tick);
        head =
                new ZooKeeperHead(
                        coordination,
                        clients,
                        new FourLetterCommands(
                                new ZooKeeperServerStats(
                                        coordination, clients, "", Map.of(), Map::of)),
                        SuperUsers.NONE,
                        SaslUsers.NONE,
                        Authenticator.allowAll(),
                        readOnlyMode,
                        host.platform().clock());
    }

    /// Disables batching: all simulated event loops share one thread, and none of them drives the
    /// raft group.
    private static Coordination withoutIterationBatching(CoordinationService service) {
        return (Coordination)
                Proxy.newProxyInstance(
                        SimulatedZooKeeperServer.class.getClassLoader(),
                        new Class<?>[] {Coordination.class},
                        (self, method, arguments) -> {
                            if (method.getName().equals("batchWritesPerIteration")) {
                                return null;
                            }
                            try {
                                return method.invoke(service, arguments);
                            } catch (InvocationTargetException thrown) {
                                throw thrown.getCause();
                            }
                        });
    }

    /// Returns the head, or `null` if the node is down.
    @Nullable ZooKeeperHead head() {
        return host.isAlive() ? head : null;
    }
}
