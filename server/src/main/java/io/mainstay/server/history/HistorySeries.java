package io.mainstay.server.history;

import java.util.Arrays;
import java.util.stream.Collectors;

/// One figure over time. Names are those of the admin API, and stand in the files: a name keeps its meaning for ever, new ones may come anywhere.
public enum HistorySeries {
    /// Messages that clients sent, those that no queue took included.
    PUBLISHED("publishedPerSecond", Aggregation.MEAN),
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
    /// Services, and the registry as a whole, whose evictions are held.
    PROTECTED("protectedScopes", Aggregation.MAX),
    /// What is needed of heap and buffers, garbage not among it.
    MEMORY_USED("memoryUsedBytes", Aggregation.MAX),
    MEMORY_LIMIT("memoryLimitBytes", Aggregation.MIN),
    /// Processors that the process kept busy.
    CPU("cpuCores", Aggregation.MEAN),
    DISK_FREE("diskFreeBytes", Aggregation.MIN),
    JOURNAL("journalBytesPerSecond", Aggregation.MEAN),
    /// Mean time of one fdatasync of the journal.
    SYNC("syncMs", Aggregation.MAX),
    MEMORY_ALARM("memoryAlarm", Aggregation.MAX),
    DISK_ALARM("diskAlarm", Aggregation.MAX),
    /// Raft groups that this node does not lead.
    GROUPS_DOWN("groupsDown", Aggregation.MAX);

    /// What stands for several moments: of a rate their mean, of a level the worst one.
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

    /// Its name in answers and files.
    public String externalName() {
        return externalName;
    }

    Aggregation aggregation() {
        return aggregation;
    }

    /// All names, with commas between them.
    static String externalNames() {
        return Arrays.stream(values()).map(HistorySeries::externalName).collect(Collectors.joining(","));
    }
}
