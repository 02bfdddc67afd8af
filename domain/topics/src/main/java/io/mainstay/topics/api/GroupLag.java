package io.mainstay.topics.api;

import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.LongStream;

/// The lag of a consumer group in the partitions for which it has committed an offset. A lag that
/// cannot be determined is [#UNKNOWN], and so is each total that includes it.
public record GroupLag(String name, int members, List<Partition> partitions) {

    public static final long UNKNOWN = -1;

    /// @param lagMs the age of the first unread batch, by its timestamp; 0 if there is none
    public record Partition(ConsumerGroupAdmin.GroupOffset committed, long lagMs) {}

    /// Returns the sum of the partitions' lags in records.
    public long records() {
        LongSummaryStatistics all =
                partitions.stream().mapToLong(each -> each.committed.lag()).summaryStatistics();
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
                .collect(Collectors.groupingBy(each -> each.committed.topic()))
                .forEach((topic, own) -> topics.put(topic, new GroupLag(name, members, own)));
        return topics;
    }
}
