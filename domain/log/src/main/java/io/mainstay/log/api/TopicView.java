package io.mainstay.log.api;

import java.util.List;
import java.util.Map;
import java.util.UUID;

/// A topic. Immutable.
///
/// @param id unique for ever: a topic of the same name that is made later has another one
/// @param number the same, shorter, and a part of the ids of its partitions
/// @param raftGroups raft group of each partition
/// @param settings that were given, by their names; the others are as [TopicSetting] says
/// @param legacy whether it was created and last altered below format level 5. It then behaves as
///     in
///     release 0.2.0: `compression.type`, timestamp bounds and `min.insync.replicas` have no effect
/// @param arrivalMarks by partition, for those that have had a future timestamp
public record TopicView(
        String name,
        UUID id,
        int number,
        List<Integer> raftGroups,
        Map<String, String> settings,
        boolean legacy,
        Map<Integer, ArrivalMark> arrivalMarks) {

    public TopicView(
            String name, UUID id, int number, List<Integer> groups, Map<String, String> settings) {
        this(name, id, number, groups, settings, false, Map.of());
    }

    public int partitions() {
        return raftGroups.size();
    }

    /// The id of a partition, by which everybody but clients knows it.
    ///
    /// @param index from 0 on
    public long partitionId(int index) {
        return (long) number << 32 | index;
    }

    /// The number of the topic that a partition belongs to.
    ///
    /// @param partition its id
    public static int numberOf(long partition) {
        return (int) (partition >>> 32);
    }

    /// Its index in that topic.
    public static int indexOf(long partition) {
        return (int) partition;
    }

    public boolean hasPartition(int index) {
        return index >= 0 && index < raftGroups.size();
    }

    /// The value that holds: its own, or the usual one.
    public String setting(TopicSetting setting) {
        return settings.getOrDefault(setting.key(), setting.defaultValue());
    }

    /// Whether records go that newer ones with the same key replaced.
    public boolean isCompacted() {
        return setting(TopicSetting.CLEANUP_POLICY).contains("compact");
    }

    /// The value of a setting that is a number.
    public long number(TopicSetting setting) {
        return Long.parseLong(setting(setting));
    }
}
