package io.mainstay.registry.service;

import io.mainstay.common.AdvertisedAddress;
import io.mainstay.common.MetricRegistry;
import io.mainstay.common.memory.MemoryTree;
import io.mainstay.common.setting.Setting;
import io.mainstay.common.setting.Setting.Type;
import io.mainstay.common.setting.SettingValues;
import io.mainstay.common.setting.SettingViolation;
import io.mainstay.kernel.cluster.ClusterManager;
import io.mainstay.kernel.cluster.ClusterMember;
import io.mainstay.kernel.cluster.ClusterMembers;
import io.mainstay.kernel.domain.Domain;
import io.mainstay.kernel.domain.DomainContext;
import io.mainstay.kernel.domain.DomainFactory;
import io.mainstay.kernel.domain.RecoveryCheck;
import io.mainstay.kernel.group.GroupInfo;
import io.mainstay.kernel.group.MachineId;
import io.mainstay.kernel.group.RetiredMachine;
import io.mainstay.kernel.group.StateMachine;
import io.mainstay.kernel.group.StateMigration;
import io.mainstay.kernel.host.RaftGroups;
import io.mainstay.kernel.placement.GroupDirectory;
import io.mainstay.kernel.placement.NodePool;
import io.mainstay.kernel.placement.NodeRole;
import io.mainstay.kernel.rpc.PeerRpc;
import io.mainstay.kernel.rpc.RpcTransport;
import io.mainstay.kernel.runtime.ServiceRuntime;
import io.mainstay.registry.api.RegistryLimits;
import io.mainstay.registry.api.ServiceRegistry;
import io.mainstay.registry.balance.ClientBalancer;
import io.mainstay.registry.balance.ClientLoad;
import io.mainstay.registry.consul.ConsulCatalog;
import io.mainstay.registry.lease.InstanceProbe;
import io.mainstay.registry.push.PushEngine;
import io.mainstay.registry.shard.RegistryRecoveryCheck;
import io.mainstay.registry.shard.ShardContext;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/// Plugs the service registry into the node. Its state is stored in the raft groups of kind
/// `SERVICES`, or `REGISTRY` once it is sharded.
public final class RegistryDomain implements Domain {

    private static final String REBALANCE_KEY = "registry.rebalance-clients";

    private final DomainContext context;
    private final RegistryService registry;
    private final RegistryGroups registryGroups;
    private final InstanceProbe probe;

    private RegistryDomain(DomainContext context) {
        this.context = context;
        this.registryGroups =
                new RegistryGroups(
                        context.groups(), () -> context.placement().placement().services());
        this.probe = TcpProbe.of(context.settings(), context.platform().threads());
        this.registry =
                RegistryService.open(
                        context.platform(),
                        registryGroups,
                        config(context.settings()),
                        probe,
                        context.services().get(MemoryTree.class));
    }

    public static DomainFactory factory() {
        return new DomainFactory() {
            @Override
            public List<Setting> settings() {
                return SETTINGS;
            }

            @Override
            public List<SettingViolation> check(SettingValues values) {
                try {
                    TcpProbe.networks(values);
                    return List.of();
                } catch (IllegalArgumentException invalid) {
                    return List.of(
                            new SettingViolation(
                                    TcpProbe.NETWORKS_KEY,
                                    TcpProbe.NETWORKS_KEY + ": " + invalid.getMessage()));
                }
            }

            @Override
            public Optional<RecoveryCheck> recoveryCheck() {
                return Optional.of(new RegistryRecoveryCheck());
            }

            @Override
            public Domain open(DomainContext context) {
                return new RegistryDomain(context);
            }
        };
    }

    @Override
    public String name() {
        return "registry";
    }

    @Override
    public List<StateMachine<?, ?>> machines(GroupInfo group) {
        return switch (group.kind()) {
            case META -> List.of(registry.shards().mapMachineFor(group));
            case SERVICES, REGISTRY -> List.of(registry.machineFor(group));
            // Early releases stored the registry in these groups.
            case DATA -> List.of(new RetiredMachine(MachineId.REGISTRY));
            case SCRATCH, SINGLE, KEYSPACE, KEYS -> List.of();
        };
    }

    @Override
    public StateMigration movedState() {
        return new LegacyRegistryMigration(context.placement().placement().services());
    }

    @Override
    public void start(RaftGroups groups) {
        PeerRpc rpc =
                context.services()
                        .find(PeerRpc.class)
                        .orElseGet(() -> new PeerRpc(RpcTransport.STANDALONE));
        registry.start(rpc);
        registry.shards()
                .start(
                        new ShardContext(
                                context.platform(),
                                context.services().get(ServiceRuntime.class),
                                rpc,
                                groups.meta(),
                                registryGroups.slots(),
                                context.services().get(GroupDirectory.class)::leader,
                                new ClusterShardPool(
                                        context,
                                        context.settings().intValue("registry.shard-above-nodes"))),
                        Duration.ofMillis(context.settings().number("registry.cache-idle-ms")),
                        registry::ownExcess);
        context.services()
                .get(ServiceRuntime.class)
                .every(RegistryService.PRUNE_INTERVAL, registry::pruneRecentChanges);
        context.services()
                .get(ServiceRuntime.class)
                .every(RegistryService.PRUNE_INTERVAL, registry::expireOverrides);
        context.services()
                .register(
                        ClientBalancer.class,
                        new ClientBalancer(
                                context.platform().clock(),
                                rpc,
                                () ->
                                        registryGroups
                                                .leaders()
                                                .getOrDefault(RegistryService.PROTECTION_GROUP, -1),
                                () -> handsOverClients(groups.nodeId()),
                                clients -> clientLoad(groups.nodeId(), clients)));
        context.services().register(ServiceRegistry.class, registry);
        context.services().register(RegistryService.class, registry);
        context.services().register(PushEngine.class, registry.pushEngine());
        context.services().register(InstanceProbe.class, probe);
        context.services()
                .register(
                        RegistryReadBarrier.class,
                        new RegistryReadBarrier(
                                context.platform().clock(),
                                registryGroups,
                                registry.shards(),
                                context.services().get(ServiceRuntime.class)));
        context.services()
                .register(
                        ConsulCatalog.class,
                        registry.consulCatalog(
                                context.services().get(RegistryReadBarrier.class), rpc));
    }

    /// Clients belong on the nodes with the role `services`, if there are any.
    private boolean handsOverClients(int self) {
        ClusterMembers members =
                context.services()
                        .find(ClusterManager.class)
                        .map(ClusterManager::members)
                        .orElse(ClusterMembers.NONE);
        if (!(members.byNode().get(self) instanceof ClusterMember own)) {
            return false;
        }
        Predicate<ClusterMember> hasRole =
                member -> member.roles().isIn(NodePool.shared(NodeRole.SERVICES));
        return own.isDrained()
                || (!hasRole.test(own) && members.byNode().values().stream().anyMatch(hasRole));
    }

    /// Returns this node's load, unless it should neither take nor redirect clients.
    private Optional<ClientLoad> clientLoad(int self, int clients) {
        ClusterMember member =
                context.services()
                        .find(ClusterManager.class)
                        .map(cluster -> cluster.members().byNode().get(self))
                        .orElse(null);
        if (member == null
                || !context.settings().isOn(REBALANCE_KEY)
                || !registryGroups.isCurrent()) {
            return Optional.empty();
        }
        return Optional.ofNullable(member.listeners().get("grpc"))
                .map(
                        url ->
                                new ClientLoad(
                                        self,
                                        AdvertisedAddress.of(url, member.address()),
                                        clients));
    }

    @Override
    public void onListening() {
        registry.onListenersOpened();
        context.services()
                .get(ConsulCatalog.class)
                .start(context.services().get(ServiceRuntime.class));
    }

    @Override
    public void registerMetrics(MetricRegistry meters) {
        RegistryMetrics.register(registry, meters);
    }

    @Override
    public Map<String, Object> overview() {
        return RegistryMetrics.overview(registry);
    }

    /// Leases start again, and a lost instance registers again after its next heartbeat. Revisions go
    /// back: streaming clients notice that by the cluster id, Consul's get the lower index at once, and
    /// Eureka's compare a hash. Nacos's pushes carry the time.
    @Override
    public void afterRestore() {}

    @Override
    public void close() {
        registry.close();
    }

    private static RegistryConfig config(SettingValues values) {
        RegistryConfig defaults = RegistryConfig.DEFAULT;
        return new RegistryConfig(
                new RegistryLimits(
                        values.intValue("registry.max-instances"),
                        RegistryLimits.DEFAULT.maxNamespaces()),
                defaults.protection()
                        .with(
                                values.isOn("registry.protection.enabled"),
                                values.number("registry.protection.service-percent") / 100.0,
                                values.intValue("registry.protection.service-min"),
                                values.number("registry.protection.global-percent") / 100.0,
                                values.intValue("registry.protection.global-min"),
                                values.number("registry.protection.max-ms")),
                values.number("registry.delta-window-ms"),
                values.number("registry.push-bytes-per-second"),
                defaults.maxPendingBytes(),
                Duration.ofMillis(values.number("registry.cut-off-ms")),
                Set.copyOf(values.list("registry.consistent-namespaces")));
    }

    private static final List<Setting> SETTINGS =
            List.of(
                    Setting.of(
                            Type.SWITCH,
                            "registry.protection.enabled",
                            "true",
                            "Suspend evictions while many instances stop sending heartbeats at the same time (self-preservation). If off, every instance is evicted when its lease expires."),
                    Setting.number(
                            "registry.protection.service-percent",
                            "50",
                            "%",
                            1,
                            100,
                            "Suspend a service's evictions when more than this share of its instances stop sending heartbeats at the same time."),
                    Setting.number(
                            "registry.protection.service-min",
                            "4",
                            "instances",
                            2,
                            1_000_000,
                            "Minimum number of instances that a service needs for registry.protection.service-percent to apply."),
                    Setting.number(
                            "registry.protection.global-percent",
                            "15",
                            "%",
                            1,
                            100,
                            "Suspend all evictions when more than this share of all instances stop sending heartbeats at the same time. Also the share of hosts (at least one) that may stop together and be considered dead while other hosts still send heartbeats."),
                    Setting.number(
                            "registry.protection.global-min",
                            "10",
                            "instances",
                            2,
                            1_000_000,
                            "Minimum number of instances without heartbeats before all evictions are suspended."),
                    Setting.number(
                            "registry.protection.max-ms",
                            "300000",
                            "ms",
                            1_000,
                            86_400_000,
                            "Maximum time that the eviction of one instance is suspended."),
                    Setting.of(
                            Type.SWITCH,
                            "registry.probe.enabled",
                            "true",
                            "Probe instances by opening a TCP connection to their port: persistent Nacos instances, and those without heartbeats while evictions are suspended. Only the source address of the registration or heartbeats is probed, unless a user has logged in to register a persistent instance."),
                    Setting.of(
                            Type.LIST,
                            TcpProbe.NETWORKS_KEY,
                            "",
                            "Additional networks that may be probed regardless of the heartbeats' source address, such as 10.1.0.0/16. Link-local and multicast addresses are never probed."),
                    Setting.number(
                            "registry.delta-window-ms",
                            "180000",
                            "ms",
                            10_000,
                            3_600_000,
                            "Time that a change stays in the delta that clients poll."),
                    Setting.number(
                            "registry.cut-off-ms",
                            "10000",
                            "ms",
                            1_000,
                            3_600_000,
                            "Time without a leader after which a cluster node accepts registrations provisionally. It serves them itself, and replicates them when it reaches a leader again."),
                    Setting.of(
                            Type.LIST,
                            "registry.consistent-namespaces",
                            "",
                            "Namespaces in which an isolated node rejects registrations instead of accepting them provisionally; * for all."),
                    Setting.of(
                            Type.SWITCH,
                            REBALANCE_KEY,
                            "true",
                            "Move streaming clients between nodes until all have about the same number. If off, no client is moved from or to this node."),
                    Setting.number(
                            "registry.shard-above-nodes",
                            "3",
                            "nodes",
                            2,
                            10_000,
                            "A cluster with more nodes spreads the registry over shards of three replicas, and stays sharded. Use the same value on all nodes."),
                    Setting.number(
                            "registry.cache-idle-ms",
                            "180000",
                            "ms",
                            12_000,
                            86_400_000,
                            "Time after which a node drops what it has cached from the registry's shards, unless a client uses it."),
                    Setting.number(
                            "registry.max-instances",
                            "200000",
                            "instances",
                            1,
                            10_000_000,
                            "Maximum number of registered instances that one node holds; further registrations are rejected, as they are when memory.state-bytes is used up. A value above the default also allows 2,500 bytes for each instance beyond that limit."),
                    Setting.number(
                            "registry.push-bytes-per-second",
                            "0",
                            "bytes",
                            0,
                            10L << 30,
                            "Bandwidth limit for all pushes to streaming clients together; 0 for no limit. Delayed updates are merged."));
}
