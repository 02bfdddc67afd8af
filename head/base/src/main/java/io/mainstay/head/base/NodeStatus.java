package io.mainstay.head.base;

import org.jspecify.annotations.Nullable;

import java.time.Instant;
import java.util.List;
import java.util.Map;

/// What a node says of itself as a whole, for heads that show it. Thread-safe; does not block.
public interface NodeStatus {

    /// Figures by name, made anew for each call: text, numbers, maps and lists of them.
    Map<String, Object> overview();

    /// What was, by name: series and events.
    ///
    /// @param lastMs how far back, at most a day
    /// @param stepMs 5,000 for the last hour, 60,000 for the day
    Map<String, Object> history(long lastMs, long stepMs);

    /// Whether clients are served: all raft groups have a leader and the journal takes writes.
    boolean isReady();

    /// All metrics in Prometheus' text format.
    String metrics();

    Resources resources();

    /// The other nodes of the cluster that have a resource alarm; about a second old.
    default List<PeerAlarm> peerAlarms() {
        return List.of();
    }

    /// @param node its name
    record PeerAlarm(String node, boolean memoryLow, boolean diskLow) {}

    /// What the machine tells of the process.
    ProcessStats process();

    /// When the certificate expires that clients are shown; `null` without TLS.
    @Nullable Instant certificateExpiry();

    /// @param memoryUsedBytes what is needed of heap and buffers, garbage not among it
    /// @param memoryLimitBytes above it publishers are blocked
    /// @param diskFreeBytes where the data directory lies
    /// @param diskLimitBytes below it publishers are blocked
    record Resources(
            long memoryUsedBytes,
            long memoryLimitBytes,
            boolean memoryLow,
            long diskFreeBytes,
            long diskLimitBytes,
            boolean diskLow) {}
}
