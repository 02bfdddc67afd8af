package io.mainstay.server.health;

import io.mainstay.common.NodeOutage;
import io.mainstay.head.base.NodeStatus;
import io.mainstay.head.base.ProcessStats;
import io.mainstay.head.base.status.HistoryJson;
import io.mainstay.head.base.status.NodeSummaryJson;
import io.mainstay.head.base.status.ProblemJson;
import io.mainstay.kernel.cluster.Impairment;
import io.mainstay.kernel.cluster.VitalsMonitor;
import io.mainstay.server.history.NodeHistory;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;

/// Provides the node's status to the heads (protocol listeners).
///
/// @param diskLimitBytes the free disk space below which writes are rejected
public record NodeStatusProvider(
        MonitoredNode core,
        BooleanSupplier hasStarted,
        NodeOverview nodeOverview,
        NodeHistory nodeHistory,
        NodeMetrics nodeMetrics,
        ResourceAlarm alarm,
        VitalsMonitor vitals,
        long diskLimitBytes,
        ProcessProbe probe,
        NodeHealth health)
        implements NodeStatus {

    @Override
    public NodeSummaryJson summary() {
        return nodeOverview.summary();
    }

    @Override
    public Map<String, Map<String, Object>> domainStats() {
        return nodeOverview.domainStats();
    }

    @Override
    public Map<String, String> addresses() {
        return nodeOverview.addresses();
    }

    @Override
    public HistoryJson history(long lastMs, long stepMs) {
        return nodeHistory.query(lastMs, stepMs);
    }

    @Override
    public boolean isLocallyReady() {
        return hasStarted.getAsBoolean()
                && !core.journal().hasFailed()
                && (core.outage() == NodeOutage.NONE
                        || !core.cluster().outages().doesAnotherServe());
    }

    @Override
    public NodeOutage outage() {
        return core.outage();
    }

    @Override
    public boolean isReady() {
        return hasStarted.getAsBoolean() && core.isReady();
    }

    @Override
    public String metrics(Predicate<String> namespaces) {
        return nodeMetrics.scrape(namespaces);
    }

    @Override
    public List<ProblemJson> problemsWithoutSubjects() {
        return health.problemsWithoutSubjects();
    }

    @Override
    public @Nullable Instant certificateExpiry() {
        Supplier<Instant> expiry = health.certificateExpiry();
        return expiry == null ? null : expiry.get();
    }

    @Override
    public Resources resources() {
        MemoryAlarm memory = alarm.memory();
        return new Resources(
                memory.usedBytes(),
                memory.limitBytes(),
                memory.isLow(),
                freeBytes(),
                diskLimitBytes,
                alarm.isBlockedByDisk());
    }

    @Override
    public List<PeerAlarm> peerAlarms() {
        List<PeerAlarm> alarms = new ArrayList<>();
        vitals.impairedNodes()
                .forEach(
                        (node, impairments) -> {
                            if (node != core.groups().nodeId()) {
                                alarms.add(
                                        new PeerAlarm(
                                                core.cluster().nameOf(node),
                                                impairments.contains(Impairment.MEMORY_LOW),
                                                impairments.contains(Impairment.DISK_LOW)));
                            }
                        });
        alarms.removeIf(each -> !each.memoryLow() && !each.diskLow());
        return alarms;
    }

    @Override
    public ProcessStats process() {
        return probe.read();
    }

    private long freeBytes() {
        try {
            return core.platform().disk().usableBytes();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
