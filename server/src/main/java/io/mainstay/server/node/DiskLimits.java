package io.mainstay.server.node;

import io.mainstay.access.api.AccessControl;
import io.mainstay.access.api.Quota;
import io.mainstay.common.DiskQuota;
import io.mainstay.common.HealthChecks;
import io.mainstay.common.MetricRegistry;
import io.mainstay.common.MetricRegistry.Metric;
import io.mainstay.common.NodeServices;
import io.mainstay.kernel.cluster.PlacementMachine;
import io.mainstay.kernel.disk.DiskQuotaMonitor;
import io.mainstay.kernel.disk.DiskReserveMonitor;
import io.mainstay.kernel.group.Feature;
import io.mainstay.kernel.rpc.PeerRpc;
import io.mainstay.kernel.runtime.ServiceRuntime;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Assembles the disk reserve and the disk quotas of a node.
final class DiskLimits {

    private DiskLimits() {}

    /// Registers the monitors. Call it before the domains start.
    static void register(NodeCore core) {
        NodeServices services = core.services();
        PeerRpc rpc = services.get(PeerRpc.class);
        DiskReserveMonitor reserve =
                new DiskReserveMonitor(
                        core.groups(),
                        rpc,
                        () -> {
                            core.journal().checkFreeSpace();
                            return core.journal().isLow() && isEnabled(services);
                        },
                        core.cluster()::isReachable,
                        core.cluster()::displayName,
                        core.platform().clock());
        reserve.start();
        services.register(DiskReserveMonitor.class, reserve);

        DiskQuotaMonitor quota =
                new DiskQuotaMonitor(
                        core.groups()::hosted,
                        rpc,
                        () -> quotas(services.get(AccessControl.class)),
                        name -> services.get(AccessControl.class).hasNamespace(name),
                        core.platform().clock());
        quota.start();
        services.register(DiskQuotaMonitor.class, quota);
        services.register(DiskQuota.class, quota);
        services.get(ServiceRuntime.class)
                .every(
                        ServiceRuntime.TICK,
                        () -> {
                            if (isEnabled(services)) {
                                quota.tick();
                            }
                        });
    }

    private static boolean isEnabled(NodeServices services) {
        return services.get(PlacementMachine.class).isEnabled(Feature.DISK_LIMITS);
    }

    private static Map<String, Long> quotas(AccessControl access) {
        Map<String, Long> quotas = new HashMap<>();
        for (String namespace : access.namespaces()) {
            long limit = access.quota(namespace, Quota.DISK_BYTES);
            if (limit != Quota.UNLIMITED) {
                quotas.put(namespace, limit);
            }
        }
        return quotas;
    }

    /// Updates the reserve's state, and returns whether this node's publishers must wait for disk
    /// space. It may delete files, so it runs on the alarm's thread.
    static boolean checkReserve(NodeCore core) {
        DiskReserveMonitor reserve = core.services().get(DiskReserveMonitor.class);
        reserve.tick();
        return reserve.blocksPublishers() || core.groups().isQuorumDiskLow();
    }

    static void registerMonitoring(NodeCore core, MetricRegistry meters) {
        HealthChecks checks = core.services().get(HealthChecks.class);
        DiskReserveMonitor reserve = core.services().get(DiskReserveMonitor.class);
        checks.addNodeCheck(
                "disk-reserve-reached",
                "Publishers are blocked, because the free disk space that remains is reserved for other writes",
                "Free disk space, or consume or delete messages: 'mainstay queue list --sort bytes' and 'mainstay topic list' show the sizes.",
                () ->
                        reserve.isLow() && !core.journal().isFull()
                                ? List.of("below disk.watermark-bytes plus disk.reserve-bytes")
                                : List.of());
        meters.gauge(
                Metric.of(
                        "mainstay.disk.reserve.reached",
                        "Whether free disk space is below disk.watermark-bytes plus disk.reserve-bytes"),
                () -> reserve.isLow() ? 1 : 0);
        DiskQuotaMonitor quota = core.services().get(DiskQuotaMonitor.class);
        quota.registerCheck(checks);
        quota.registerMetrics(meters);
    }
}
