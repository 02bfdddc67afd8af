package io.mainstay.server.history;

import java.util.Arrays;
import java.util.stream.Collectors;

/// A metric in the node's history. The names appear in the admin API and in the files, so a name
/// must never change its meaning. New series may be inserted at any position.
public enum HistorySeries {
    /// Messages published by clients, including unroutable ones.
    PUBLISHED("publishedPerSecond", Aggregation.MEAN),
    /// Messages accepted by the queues that this node leads.
    ENQUEUED("enqueuedPerSecond", Aggregation.MEAN),
    DELIVERED("deliveredPerSecond", Aggregation.MEAN),
    ACKED("ackedPerSecond", Aggregation.MEAN),
    READY("ready", Aggregation.MAX),
    UNACKED("unacked", Aggregation.MAX),
    MESSAGE_BYTES("messageBytes", Aggregation.MAX),
    QUEUES("queues", Aggregation.MAX),
    CONSUMERS("consumers", Aggregation.MIN),
    CONNECTIONS("connections", Aggregation.MAX),
    SERVICES("services", Aggregation.MIN),
    INSTANCES("instances", Aggregation.MIN),
    INSTANCES_UP("instancesUp", Aggregation.MIN),
    REGISTRY_CHANGES("registryChangesPerSecond", Aggregation.MEAN),
    HEARTBEATS("beatsPerSecond", Aggregation.MEAN),
    /// Scopes whose evictions are suspended: services, and the registry as a whole.
    PROTECTED("protectedScopes", Aggregation.MAX),
    /// Live heap and direct buffers, excluding garbage.
    MEMORY_USED("memoryUsedBytes", Aggregation.MAX),
    MEMORY_LIMIT("memoryLimitBytes", Aggregation.MIN),
    /// CPU cores used by the process.
    CPU("cpuCores", Aggregation.MEAN),
    DISK_FREE("diskFreeBytes", Aggregation.MIN),
    JOURNAL("journalBytesPerSecond", Aggregation.MEAN),
    /// Mean time of one fdatasync of the journal.
    SYNC("syncMs", Aggregation.MAX),
    MEMORY_ALARM("memoryAlarm", Aggregation.MAX),
    DISK_ALARM("diskAlarm", Aggregation.MAX),
    /// Hosted raft groups that are out of service.
    GROUPS_DOWN("groupsDown", Aggregation.MAX);

    /// The function that combines several samples: the mean for a rate, the worst value for a
    /// gauge.
    enum Aggregation {
        MEAN,
        MAX,
        MIN
    }

    private final String externalName;
    private final Aggregation aggregation;

    HistorySeries(String externalName, Aggregation aggregation) {
        this.externalName = externalName;
        this.aggregation = aggregation;
    }

    /// Returns the name used in API responses and files.
    public String externalName() {
        return externalName;
    }

    Aggregation aggregation() {
        return aggregation;
    }

    /// Returns all names, comma-separated.
    static String externalNames() {
        return Arrays.stream(values())
                .map(HistorySeries::externalName)
                .collect(Collectors.joining(","));
    }
}
