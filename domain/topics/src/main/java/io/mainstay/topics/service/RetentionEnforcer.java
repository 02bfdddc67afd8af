package io.mainstay.topics.service;

import io.mainstay.common.HealthChecks;
import io.mainstay.common.Result;
import io.mainstay.platform.Clock;
import io.mainstay.platform.DiscardReason;
import io.mainstay.platform.Discards;
import io.mainstay.topics.api.AppendedBatch;
import io.mainstay.topics.api.ArrivalMark;
import io.mainstay.topics.api.TopicView;
import io.mainstay.topics.api.TopicsView;
import io.mainstay.topics.command.PartitionCommandCodec;
import io.mainstay.topics.rules.RetentionRules;
import io.mainstay.topics.view.PartitionView;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Supplier;

/// Removes the records that exceed a topic's `retention.ms` or `retention.bytes`, batch by batch.
///
/// The leader decides where to truncate, by the raft group's time, and replicates the decision. It
/// also sets the [arrival marks][ArrivalMark] of partitions with future timestamps. A mark is a
/// time by which the records were stored, and their age is measured from it.
final class RetentionEnforcer {

    private static final Logger LOG = LoggerFactory.getLogger(RetentionEnforcer.class);

    private final Map<Integer, PartitionRaftGroup> groups;
    private final Supplier<TopicsView> topics;
    private final Clock clock;
    private final Discards discards;
    private final BiConsumer<TopicView, Map<Integer, ArrivalMark>> storeMarks;

    /// @param storeMarks stores new marks, by partition; a lost mark is set again in the next run
    RetentionEnforcer(
            Map<Integer, PartitionRaftGroup> groups,
            Supplier<TopicsView> topics,
            Clock clock,
            BiConsumer<TopicView, Map<Integer, ArrivalMark>> storeMarks,
            Discards discards) {
        this.discards = discards;
        this.groups = groups;
        this.topics = topics;
        this.clock = clock;
        this.storeMarks = storeMarks;
    }

    /// Checks all partitions that this node leads. May read indexes from disk.
    void run() {
        for (TopicView topic : topics.get().all()) {
            Map<Integer, ArrivalMark> marks = new TreeMap<>();
            for (int i = 0; i < topic.partitions(); i++) {
                try {
                    check(topic, i, marks);
                } catch (RuntimeException e) {
                    LOG.warn(
                            "Topic '{}': retention check of partition {} failed; its expired records are kept for now",
                            topic.name(),
                            i,
                            e);
                }
            }
            if (!marks.isEmpty()) {
                storeMarks.accept(topic, marks);
            }
        }
    }

    private void check(TopicView topic, int partition, Map<Integer, ArrivalMark> marks) {
        PartitionRaftGroup group = groups.get(topic.raftGroups().get(partition));
        PartitionView view =
                group == null ? null : group.machine().partition(topic.partitionId(partition));
        if (group == null || view == null || !group.isLeader() || view.start() == view.end()) {
            return;
        }
        // Read after the view, so that all of the view's records arrived before this time.
        long nowMs = group.group().timeMs();
        if (RetentionRules.needsMark(topic, view, nowMs)) {
            // After a step back, the records may have arrived later than the clock now says.
            marks.put(partition, new ArrivalMark(view.end(), nowMs + clock.rewoundMs()));
        }
        long start = RetentionRules.retainedFrom(topic, view, group.group().retentionTimeMs());
        if (start > view.start()) {
            group.proposeFreeing(
                    PartitionCommandCodec.truncate(view.id(), start),
                    outcome -> onTruncated(topic, start - view.start(), outcome));
        }
    }

    private void onTruncated(TopicView topic, long offsets, Result<AppendedBatch> outcome) {
        if (outcome instanceof Result.Applied(AppendedBatch.Stored _)) {
            discards.record(
                    DiscardReason.TOPIC_RETENTION,
                    offsets,
                    () -> "topic " + HealthChecks.subject(topic.namespace(), topic.name()));
        } else {
            LOG.debug(
                    "Topic '{}': deleting expired records failed and will be retried: {}",
                    topic.name(),
                    outcome);
        }
    }
}
