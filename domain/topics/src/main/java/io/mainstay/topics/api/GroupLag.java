package io.mainstay.topics.api;

import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.LongStream;

/// The lag of a consumer group in all partitions of the topics in which it has a committed offset or
/// an assignment. A lag that cannot be determined is [#UNKNOWN], and so is each total that includes it.
public record GroupLag(String name, int members, List<Partition> partitions) {

    public static final long UNKNOWN = -1;

    /// @param position without a commit, the log start offset
    /// @param members the ids of the members that hold the partition; several only in a share group
    /// @param lagMs the age of the first unread batch, by its timestamp; 0 if there is none
    public record Partition(
            ConsumerGroupAdmin.GroupOffset position,
            boolean isCommitted,
            List<String> members,
            long lagMs) {
        public Partition withLagMs(long other) {
            return new Partition(position, isCommitted, members, other);
        }
    }

    /// Returns the sum of the partitions' lags in records.
    public long records() {
        LongSummaryStatistics all =
                partitions.stream().mapToLong(each -> each.position.lag()).summaryStatistics();
        return all.getMin() < 0 ? UNKNOWN : all.getSum();
    }

    /// Returns the max of the partitions' lags in time.
    public long lagMs() {
        return max(partitions.stream().mapToLong(Partition::lagMs));
    }

    /// Returns the highest lag, or 0 if there is none.
    public static long max(LongStream lags) {
        return lags.reduce(0, (a, b) -> a < 0 || b < 0 ? UNKNOWN : Math.max(a, b));
    }

    public SortedMap<String, GroupLag> byTopic() {
        SortedMap<String, GroupLag> topics = new TreeMap<>();
        partitions.stream()
                .collect(Collectors.groupingBy(each -> each.position.topic()))
                .forEach((topic, own) -> topics.put(topic, new GroupLag(name, members, own)));
        return topics;
    }
}
