package io.mainstay.registry.service;

import io.mainstay.kernel.cluster.SlotMap;
import io.mainstay.kernel.group.GroupInfo;
import io.mainstay.kernel.group.GroupKind;
import io.mainstay.kernel.group.SimHost;
import io.mainstay.kernel.group.StateMachine;
import io.mainstay.kernel.placement.DataGroup;
import io.mainstay.kernel.placement.DataGroups;
import io.mainstay.kernel.rpc.PeerRpc;
import io.mainstay.kernel.rpc.RpcTransport;
import io.mainstay.kernel.runtime.ServiceRuntime;
import io.mainstay.platform.Platform;
import io.mainstay.platform.Threads;
import io.mainstay.registry.consul.ConsulCatalog;
import io.mainstay.registry.lease.InstanceProbe;
import io.mainstay.registry.shard.ShardContext;

import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.function.IntUnaryOperator;
import java.util.function.Supplier;

/// One incarnation of a node with the production registry. `meta` stands for the services groups, and
/// every second data group is a shard.
final class SimulatedRegistryNode {
    static final long MS = 1_000_000;

    final SimHost host;
    final RegistryService registry;
    private final RegistryGroups groups;

    /// Null until the node serves clients.
    RegistryReadBarrier barrier;

    ConsulCatalog consul;

    SimulatedRegistryNode(SimHost host) {
        this.host = host;
        SlotMap homes = SlotMap.evenOver(GroupKind.META, 1);
        this.groups = new RegistryGroups(host::groups, () -> homes);
        RegistryConfig usual = RegistryConfig.DEFAULT;
        // Protection and provisional instances would hide a wrong eviction.
        RegistryConfig config =
                new RegistryConfig(
                        usual.limits(),
                        usual.protection().with(false, 0.5, 4, 0.15, 10, 1_000),
                        usual.recentWindowMs(),
                        0,
                        usual.maxPendingBytes(),
                        usual.isolationTimeout(),
                        Set.of("*"));
        Platform platform =
                new Platform(
                        host.platform().clock(),
                        host.random(),
                        host.platform().disk(),
                        new EventThreads());
        this.registry =
                RegistryService.open(
                        platform, groups, config, InstanceProbe.NONE, platform.memory());
    }

    List<StateMachine<?, ?>> machines(int group) {
        GroupInfo info = GroupInfo.of(group);
        return group == 0
                ? List.of(registry.machineFor(info), registry.shards().mapMachineFor(info))
                : List.of(registry.machineFor(info));
    }

    /// Starts once `meta` is current, as a real node does.
    void start(RpcTransport link, Supplier<DataGroups> intent, IntUnaryOperator leaders) {
        host.group(0)
                .awaitReadable(
                        () -> host.schedule(0, () -> serve(new PeerRpc(link), intent, leaders)),
                        _ -> host.schedule(50 * MS, () -> start(link, intent, leaders)));
    }

    private void serve(PeerRpc rpc, Supplier<DataGroups> intent, IntUnaryOperator leaders) {
        ServiceRuntime runtime = host.startRuntime(rpc, group -> group);
        runtime.useDirectory(leaders);
        var pool =
                new ShardContext.ShardPool() {
                    @Override
                    public List<DataGroup> shards() {
                        return intent.get().withFactor(3).stream()
                                .filter(
                                        group ->
                                                group.id() > intent.get().initialCount()
                                                        && group.id() % 2 == 0)
                                .toList();
                    }

                    @Override
                    public boolean grow() {
                        return true;
                    }
                };
        registry.start(rpc);
        registry.shards()
                .start(
                        new ShardContext(
                                host.platform(),
                                runtime,
                                rpc,
                                host.group(0),
                                groups.slots(),
                                leaders,
                                pool),
                        Duration.ofSeconds(12),
                        registry::ownExcess);
        registry.onListenersOpened();
        host.every(20 * MS, registry.pushEngine()::runOnce);
        barrier =
                new RegistryReadBarrier(
                        host.platform().clock(), groups, registry.shards(), runtime);
        consul = registry.consulCatalog(barrier, rpc);
        consul.start(runtime);
    }

    boolean isServing() {
        return host.isAlive() && barrier != null;
    }

    private final class EventThreads implements Threads {
        /// Only the push thread is started so, and a periodic event replaces it.
        @Override
        public Handle start(String name, Runnable body) {
            return () -> {};
        }

        @Override
        public Handle every(String name, Duration period, Runnable work) {
            host.every(period.toNanos(), work);
            return () -> {};
        }

        @Override
        public Handle startVirtual(String name, Runnable body) {
            throw new UnsupportedOperationException(name);
        }
    }
}
