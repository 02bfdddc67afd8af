package io.mainstay.topics.rules;

import io.mainstay.topics.api.ArrivalMark;
import io.mainstay.topics.api.TopicSetting;
import io.mainstay.topics.api.TopicView;
import io.mainstay.topics.view.BatchLocation;
import io.mainstay.topics.view.PartitionView;

/// Decides which records of a partition have expired.
///
/// A batch's age is measured from its max timestamp, or from its partition's [ArrivalMark] (a time
/// by which the batch is known to have been stored) if that is earlier. So a future timestamp
/// delays deletion by a bounded time, and a mark never expires a record earlier than `retention.ms`
/// after its arrival. The methods may read the index from disk.
public final class RetentionRules {

    /// Timestamps less than this far in the future are treated as clock skew and get no mark.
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
            start =
                    oldestUnexpired == null
                            ? view.end()
                            : Math.max(start, oldestUnexpired.baseOffset());
        }
        // Records of an open transaction must be retained, because consumers have yet to read them.
        return Math.min(start, view.stableEnd());
    }

    /// Whether the partition has a future timestamp and its current mark no longer covers any
    /// record. A mark that still covers records is never replaced, because that would reset their
    /// age.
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
