package io.mainstay.head.zookeeper;

import com.sun.management.UnixOperatingSystemMXBean;

import io.mainstay.coordination.api.Coordination;
import io.mainstay.coordination.api.TreeQuorums.Quorum;

import java.lang.management.ManagementFactory;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Supplier;

/// The `mntr` metrics of the process and the quorum.
///
/// As in ZooKeeper, a standalone server reports no quorum, and only the leader reports followers:
/// alerts compare `synced_followers` with `quorum_size` wherever both are present.
record ServerMetrics(Coordination coordination, Supplier<Quorum> quorum)
        implements Supplier<Map<String, Object>> {

    @Override
    public Map<String, Object> get() {
        Map<String, Object> metrics = new LinkedHashMap<>();
        metrics.put("uptime", ManagementFactory.getRuntimeMXBean().getUptime());
        if (ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean os) {
            metrics.put("open_file_descriptor_count", os.getOpenFileDescriptorCount());
            metrics.put("max_file_descriptor_count", os.getMaxFileDescriptorCount());
        }
        Coordination.Mode mode = coordination.mode();
        if (mode == Coordination.Mode.STANDALONE) {
            return metrics;
        }
        Quorum now = quorum.get();
        metrics.put("quorum_size", now.voters());
        if (mode == Coordination.Mode.LEADER) {
            int learners = now.syncedFollowers() + now.syncedObservers();
            metrics.put("learners", learners);
            // The name of "learners" before ZooKeeper 3.6.
            metrics.put("followers", learners);
            metrics.put("synced_followers", now.syncedFollowers());
            metrics.put("synced_observers", now.syncedObservers());
        }
        return metrics;
    }
}
