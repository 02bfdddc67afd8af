package io.mainstay.registry.service;

import io.mainstay.common.MetricRegistry;
import io.mainstay.common.setting.SettingViolation;
import io.mainstay.common.setting.Setting;
import io.mainstay.common.setting.Setting.Type;
import io.mainstay.common.setting.SettingValues;
import io.mainstay.kernel.domain.Domain;
import io.mainstay.kernel.domain.DomainContext;
import io.mainstay.kernel.domain.DomainFactory;
import io.mainstay.kernel.group.GroupInfo;
import io.mainstay.kernel.group.MachineId;
import io.mainstay.kernel.group.StateMigration;
import io.mainstay.kernel.group.RaftGroups;
import io.mainstay.kernel.group.RetiredMachine;
import io.mainstay.kernel.group.StateMachine;
import io.mainstay.kernel.question.RpcTransport;
import io.mainstay.kernel.question.PeerRpc;
import io.mainstay.registry.api.ServiceRegistry;
import io.mainstay.registry.api.RegistryLimits;
import io.mainstay.registry.push.PushEngine;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// The registry, as a part of the node: in the groups of the kind `SERVICES`.
public final class RegistryDomain implements Domain {

    private final DomainContext context;
    private final RegistryService registry;

    private RegistryDomain(DomainContext context) {
        this.context = context;
        this.registry =
                RegistryService.open(
                        context.platform(),
                        new RegistryGroups(
                                context.groups(), () -> context.placement().placement().services()),
                        config(context.settings()),
                        TcpProbe.of(context.settings(), context.platform().threads()));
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
            case SERVICES -> List.of(registry.machineFor(group));
            // The first releases kept the registry there.
            case QUEUES -> List.of(new RetiredMachine(MachineId.REGISTRY));
            case META, SCRATCH, SINGLE -> List.of();
        };
    }

    @Override
    public StateMigration movedState() {
        return new LegacyRegistryMigration(context.placement().placement().services());
    }

    @Override
    public void start(RaftGroups groups) {
        registry.start(
                context.services()
                        .find(PeerRpc.class)
                        .orElseGet(() -> new PeerRpc(RpcTransport.STANDALONE)));
        context.services().register(ServiceRegistry.class, registry);
        context.services().register(RegistryService.class, registry);
        context.services().register(PushEngine.class, registry.pushEngine());
    }

    @Override
    public void onListening() {
        registry.onListenersOpened();
    }

    @Override
    public void registerMetrics(MetricRegistry meters) {
        RegistryMetrics.register(registry, meters);
    }

    @Override
    public Map<String, Object> overview() {
        return RegistryMetrics.overview(registry);
    }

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
                            "Whether evictions are held while many instances fall silent together. Without it each goes when its lease ends."),
                    Setting.number(
                            "registry.protection.service-percent",
                            "50",
                            "%",
                            1,
                            100,
                            "Evictions of a service are held when more than this share of it fell silent together."),
                    Setting.number(
                            "registry.protection.service-min",
                            "4",
                            "instances",
                            2,
                            1_000_000,
                            "A service with fewer instances is not judged by its share."),
                    Setting.number(
                            "registry.protection.global-percent",
                            "15",
                            "%",
                            1,
                            100,
                            "All evictions are held when more than this share of all instances fell silent together. Also the share of hosts, one at least, that may fall silent together and count as dead machines if others are still heard."),
                    Setting.number(
                            "registry.protection.global-min",
                            "10",
                            "instances",
                            2,
                            1_000_000,
                            "Fewer silent instances than this never hold all evictions."),
                    Setting.number(
                            "registry.protection.max-ms",
                            "300000",
                            "ms",
                            1_000,
                            86_400_000,
                            "Longest time that protection holds one instance."),
                    Setting.of(
                            Type.SWITCH,
                            "registry.probe.enabled",
                            "true",
                            "Whether the node asks the port of a silent instance if somebody listens, by a TCP connection: only while evictions are held, and only at the address that its beats came from."),
                    Setting.of(
                            Type.LIST,
                            TcpProbe.NETWORKS_KEY,
                            "",
                            "Networks whose addresses may be asked as well, whoever registers them, as 10.1.0.0/16. Link-local and multicast addresses never are."),
                    Setting.number(
                            "registry.delta-window-ms",
                            "180000",
                            "ms",
                            10_000,
                            3_600_000,
                            "How long a change stays in the delta that clients poll."),
                    Setting.number(
                            "registry.cut-off-ms",
                            "10000",
                            "ms",
                            1_000,
                            3_600_000,
                            "A node of a cluster that finds no leader for so long takes registrations provisionally: it shows them itself, and the cluster has them when it is back."),
                    Setting.of(
                            Type.LIST,
                            "registry.consistent-namespaces",
                            "",
                            "Namespaces in which a node that is cut off refuses registrations instead; * for all."),
                    Setting.number(
                            "registry.max-instances",
                            "200000",
                            "instances",
                            1,
                            10_000_000,
                            "Instances that the registry holds; more are refused."),
                    Setting.number(
                            "registry.push-bytes-per-second",
                            "0",
                            "bytes",
                            0,
                            10L << 30,
                            "Bound of all pushes to streaming clients together; 0 for none. What must wait is merged."));
}
