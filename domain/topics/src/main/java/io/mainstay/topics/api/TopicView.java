package io.mainstay.topics.api;

import io.mainstay.common.FlushMode;
import io.mainstay.common.NamespaceName;
import io.mainstay.common.QualifiedName;
import io.mainstay.common.memory.HeapSize;

import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.IntStream;

/// An immutable snapshot of a topic's metadata.
///
/// @param name the name within the namespace
/// @param id never reused: a topic that is recreated with the same name gets a new id
/// @param number a shorter id, also never reused, that is part of the topic's partition ids
/// @param raftGroups the raft group of each partition
/// @param settings the explicit settings by key; the others have their [TopicSetting] default
/// @param legacy whether it was created and last altered below format level 5. It then behaves as
///     in release 0.2.0: `compression.type`, timestamp bounds and `min.insync.replicas` have no
///     effect
/// @param arrivalMarks by partition, for those that have had a future timestamp
/// @param serials by partition, ascending: numbers from 1 that are never reused in the cluster, for
///     [MessageId]s. Those of release 0.2.0 get them shortly after the upgrade
public record TopicView(
        String namespace,
        String name,
        UUID id,
        int number,
        List<Integer> raftGroups,
        Map<String, String> settings,
        boolean legacy,
        Map<Integer, ArrivalMark> arrivalMarks,
        List<Integer> serials) {

    public TopicView(
            String name, UUID id, int number, List<Integer> groups, Map<String, String> settings) {
        this(NamespaceName.DEFAULT, name, id, number, groups, settings, false, Map.of(), List.of());
    }

    public TopicView withSerials(List<Integer> assigned) {
        return new TopicView(
                namespace,
                name,
                id,
                number,
                raftGroups,
                settings,
                legacy,
                arrivalMarks,
                List.copyOf(assigned));
    }

    /// Returns the [QualifiedName], which is unique in the cluster.
    public String storedName() {
        return QualifiedName.of(namespace, name);
    }

    public int partitions() {
        return raftGroups.size();
    }

    /// Returns the internal id of a partition. Only clients use topic name and index instead.
    ///
    /// @param index starts at 0
    public long partitionId(int index) {
        return (long) number << 32 | index;
    }

    /// Returns the ids of all partitions, by index.
    public List<Long> partitionIds() {
        return IntStream.range(0, partitions()).mapToObj(this::partitionId).toList();
    }

    /// Extracts the topic number from a partition id.
    public static int numberOf(long partition) {
        return (int) (partition >>> 32);
    }

    /// Extracts the partition index from a partition id.
    public static int indexOf(long partition) {
        return (int) partition;
    }

    public boolean hasPartition(int index) {
        return index >= 0 && index < raftGroups.size();
    }

    /// Returns the effective value: the topic's own, or the default.
    public String setting(TopicSetting setting) {
        return settings.getOrDefault(setting.key(), setting.defaultValue());
    }

    /// Whether `cleanup.policy` includes `compact`.
    public boolean isCompacted() {
        return setting(TopicSetting.CLEANUP_POLICY).contains("compact");
    }

    /// Whether `flush.mode` is `async`.
    public boolean isFlushedAsync() {
        return setting(TopicSetting.FLUSH_MODE).equals(FlushMode.ASYNC);
    }

    /// Returns the effective value of a numeric setting.
    public long number(TopicSetting setting) {
        return Long.parseLong(setting(setting));
    }

    /// Estimates the heap of a topic on a node that has replicas of all its partitions, without their records.
    public static long heapBytes(String name, int partitions) {
        return 700 + 3 * HeapSize.of(name) + 900L * partitions;
    }
}
