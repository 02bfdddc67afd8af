package io.mainstay.log.rules;

import io.mainstay.log.api.ArrivalMark;
import io.mainstay.log.api.TopicSetting;
import io.mainstay.log.api.TopicView;
import io.mainstay.log.view.BatchLocation;
import io.mainstay.log.view.PartitionView;

/// Decides which records of a partition have expired.
///
/// A batch's age counts from its highest timestamp, or from its partition's [ArrivalMark] if that
/// is earlier. So a future timestamp delays retention by a bounded time, and never shortens it below
/// `retention.ms` after arrival. The methods may read the index from the disk.
public final class RetentionRules {

    /// Timestamps less far ahead come from clock skew, and are not worth a mark.
    static final long CLOCK_SKEW_MS = 10_000;

    private RetentionRules() {}

    /// Returns the oldest offset to keep.
    public static long retainedFrom(TopicView topic, PartitionView view, long nowMs) {
        if (!deletes(topic)) {
            return view.start();
        }
        long start =
                view.startAfterRetention(
                        Long.MIN_VALUE, topic.number(TopicSetting.RETENTION_BYTES));
        if (expiresByAge(topic)) {
            long cutoffMs = nowMs - topic.number(TopicSetting.RETENTION_MS);
            start = Math.max(start, markOf(topic, view).arrivedBefore(cutoffMs));
            BatchLocation oldestUnexpired = view.firstBatchSince(cutoffMs, start);
            start = oldestUnexpired == null ? view.end() : Math.max(start, oldestUnexpired.baseOffset());
        }
        // What belongs to an open transaction is still to be read.
        return Math.min(start, view.stableEnd());
    }

    /// Whether the partition has a future timestamp and its present mark is used up. A mark that
    /// still covers records is never replaced, or their age would start again.
    public static boolean needsMark(TopicView topic, PartitionView view, long nowMs) {
        if (!expiresByAge(topic) && !topic.isCompacted()) {
            return false;
        }
        long from =
                expiresByAge(topic)
                        ? view.start()
                        : Math.max(view.start(), view.compaction().end());
        return markOf(topic, view).endOffset() <= from
                && view.firstBatchSince(nowMs + CLOCK_SKEW_MS, from) != null;
    }

    public static ArrivalMark markOf(TopicView topic, PartitionView view) {
        return topic.arrivalMarks().getOrDefault(TopicView.indexOf(view.id()), ArrivalMark.NONE);
    }

    private static boolean deletes(TopicView topic) {
        return topic.setting(TopicSetting.CLEANUP_POLICY).contains("delete");
    }

    private static boolean expiresByAge(TopicView topic) {
        return deletes(topic) && topic.number(TopicSetting.RETENTION_MS) >= 0;
    }
}
