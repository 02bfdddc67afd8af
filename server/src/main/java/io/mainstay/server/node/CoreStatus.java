package io.mainstay.server.node;

import io.mainstay.head.base.NodeStatus;
import io.mainstay.head.base.ProcessStats;
import io.mainstay.kernel.cluster.Impairment;
import io.mainstay.kernel.cluster.VitalsMonitor;
import io.mainstay.server.history.History;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/// What heads may tell of the node.
///
/// @param diskLimitBytes below it writes are refused
record CoreStatus(
        Core core,
        NodeOverview figures,
        History past,
        NodeMetrics meters,
        ResourceAlarm alarm,
        VitalsMonitor vitals,
        long diskLimitBytes,
        ProcessProbe probe,
        @Nullable Instant certificateExpiry)
        implements NodeStatus {

    @Override
    public Map<String, Object> overview() {
        return figures.now();
    }

    @Override
    public Map<String, Object> history(long lastMs, long stepMs) {
        return past.last(lastMs, stepMs);
    }

    @Override
    public boolean isReady() {
        return core.isReady();
    }

    @Override
    public String metrics() {
        return meters.scrape();
    }

    @Override
    public Resources resources() {
        MemoryAlarm memory = alarm.memory();
        return new Resources(
                memory.usedBytes(),
                memory.limitBytes(),
                memory.low(),
                freeBytes(),
                diskLimitBytes,
                alarm.diskLow());
    }

    @Override
    public List<PeerAlarm> peerAlarms() {
        List<PeerAlarm> alarms = new ArrayList<>();
        vitals.impairedNodes()
                .forEach(
                        (node, all) -> {
                            if (node != core.groups().nodeId()) {
                                alarms.add(
                                        new PeerAlarm(
                                                core.cluster().nameOf(node),
                                                all.contains(Impairment.MEMORY_LOW),
                                                all.contains(Impairment.DISK_LOW)));
                            }
                        });
        alarms.removeIf(each -> !each.memoryLow() && !each.diskLow());
        return alarms;
    }

    @Override
    public ProcessStats process() {
        return probe.now();
    }

    private long freeBytes() {
        try {
            return core.platform().disk().usableBytes();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
