package io.mainstay.head.base;

import io.mainstay.common.NodeOutage;
import io.mainstay.head.base.status.HistoryJson;
import io.mainstay.head.base.status.NodeSummaryJson;
import io.mainstay.head.base.status.ProblemJson;

import org.jspecify.annotations.Nullable;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/// The status and metrics of the node, for heads that report them. Thread-safe; no call blocks.
public interface NodeStatus {

    NodeSummaryJson summary();

    /// Returns the stats of each domain, by its name, computed on each call: strings, numbers, and
    /// maps of them.
    Map<String, Map<String, Object>> domainStats();

    /// Returns the URL of each listener, by name.
    Map<String, String> addresses();

    /// Returns recorded time series and events.
    ///
    /// @param lastMs the time range up to now, at most a day
    /// @param stepMs the resolution: 5,000 for the last hour, 60,000 for the day
    HistoryJson history(long lastMs, long stepMs);

    /// Returns whether the node serves clients: all raft groups have a leader and the journal
    /// accepts writes.
    boolean isReady();

    /// Returns whether the node has started and its journal accepts writes, with or without a quorum.
    /// False if it cannot serve while another node is known to.
    boolean isLocallyReady();

    default NodeOutage outage() {
        return NodeOutage.NONE;
    }

    /// All metrics in Prometheus' text format.
    ///
    /// @param namespaces selects the series that belong to a namespace
    String metrics(Predicate<String> namespaces);

    /// Returns the problems of [#summary] without the names of the affected queues, routes and so on.
    List<ProblemJson> problemsWithoutSubjects();

    Resources resources();

    /// The other nodes of the cluster that have a resource alarm; about a second old.
    default List<PeerAlarm> peerAlarms() {
        return List.of();
    }

    /// @param node the node's name
    record PeerAlarm(String node, boolean memoryLow, boolean diskLow) {}

    /// Returns process stats from the operating system and the JVM.
    ProcessStats process();

    /// Returns the expiry time of the certificate presented to clients, or `null` without TLS.
    @Nullable Instant certificateExpiry();

    /// @param memoryUsedBytes the heap and buffer memory in use, excluding garbage
    /// @param memoryLimitBytes publishers are blocked above this value
    /// @param diskFreeBytes the free space on the data directory's file system
    /// @param diskLimitBytes publishers are blocked below this value
    record Resources(
            long memoryUsedBytes,
            long memoryLimitBytes,
            boolean memoryLow,
            long diskFreeBytes,
            long diskLimitBytes,
            boolean diskLow) {}
}
