package io.mainstay.topics.coordinator;

import io.mainstay.topics.api.ConsumerGroupAdmin.OffsetChange;
import io.mainstay.topics.api.ConsumerGroupAdmin.ResetOutcome;
import io.mainstay.topics.api.ConsumerGroupAdmin.ResetTarget;
import io.mainstay.topics.api.PartitionOffsets;
import io.mainstay.topics.api.TopicStore;
import io.mainstay.topics.api.TopicView;

import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestTopic;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/// Resets a consumer group's offsets for a topic by committing them on the group's behalf.
record GroupOffsetResetter(
        OffsetRequestHandler offsets, GroupOffsetService positions, TopicStore topicStore) {

    /// @param committed the group's current offsets, by partition
    CompletableFuture<ResetOutcome> reset(
            String group,
            TopicView topic,
            ResetTarget to,
            boolean dryRun,
            Map<Integer, Long> committed) {
        if (to instanceof ResetTarget.PerPartition(List<Long> each)
                && each.size() != topic.partitions()) {
            return rejected(
                    "Topic '%s' has %d partitions, but %d offsets were given"
                            .formatted(topic.name(), topic.partitions(), each.size()));
        }
        return topicStore
                .currentOffsets(topic.partitionIds())
                .thenCompose(ranges -> resetWithin(ranges, group, topic, to, dryRun, committed));
    }

    private CompletableFuture<ResetOutcome> resetWithin(
            Map<Long, PartitionOffsets> ranges,
            String group,
            TopicView topic,
            ResetTarget to,
            boolean dryRun,
            Map<Integer, Long> committed) {
        List<CompletableFuture<OffsetChange>> changes = new ArrayList<>();
        for (int i = 0; i < topic.partitions(); i++) {
            int partition = i;
            PartitionOffsets range = ranges.get(topic.partitionId(partition));
            if (range == null) {
                return rejected(
                        "Partition %d of topic '%s' has no reachable leader; try again"
                                .formatted(partition, topic.name()));
            }
            changes.add(
                    targetOffset(topic, partition, range, to)
                            .thenApply(
                                    offset ->
                                            new OffsetChange(
                                                    partition,
                                                    committed.getOrDefault(partition, -1L),
                                                    offset)));
        }
        return CompletableFuture.allOf(changes.toArray(CompletableFuture[]::new))
                .handle((_, failure) -> failure == null)
                .thenCompose(
                        found -> {
                            if (!found) {
                                return rejected(
                                        "Offset lookup by timestamp failed: the records cannot be read, or the search timed out");
                            }
                            List<OffsetChange> all =
                                    changes.stream().map(CompletableFuture::join).toList();
                            return dryRun
                                    ? CompletableFuture.<ResetOutcome>completedFuture(
                                            new ResetOutcome.Done(all))
                                    : commit(group, topic, all);
                        });
    }

    private static CompletableFuture<ResetOutcome> rejected(String message) {
        return CompletableFuture.completedFuture(new ResetOutcome.Rejected(message));
    }

    private CompletableFuture<Long> targetOffset(
            TopicView topic, int partition, PartitionOffsets range, ResetTarget to) {
        return switch (to) {
            case ResetTarget.Earliest() -> CompletableFuture.completedFuture(range.start());
            case ResetTarget.Latest() -> CompletableFuture.completedFuture(range.end());
            case ResetTarget.Offset(long offset) ->
                    CompletableFuture.completedFuture(
                            Math.clamp(offset, range.start(), range.end()));
            case ResetTarget.PerPartition(List<Long> each) ->
                    targetOffset(
                            topic, partition, range, new ResetTarget.Offset(each.get(partition)));
            case ResetTarget.Since(long unixMs) ->
                    topicStore
                            .offsetForTime(topic, partition, unixMs)
                            .thenApply(
                                    found ->
                                            found.map(TopicStore.TimedOffset::offset)
                                                    .orElse(range.end()));
        };
    }

    private CompletableFuture<ResetOutcome> commit(
            String group, TopicView topic, List<OffsetChange> changes) {
        return positions
                .read(group, topic.partitionIds())
                .thenCompose(stored -> commit(group, topic, changes, stored));
    }

    /// @param stored by partition id
    private CompletableFuture<ResetOutcome> commit(
            String group,
            TopicView topic,
            List<OffsetChange> changes,
            Map<Long, ReaderOffsets> stored) {
        OffsetCommitRequestTopic requestTopic =
                new OffsetCommitRequestTopic().setName(topic.name());
        for (OffsetChange change : changes) {
            String metadata =
                    stored.get(topic.partitionId(change.partition()))
                                    instanceof ReaderOffsets before
                            ? before.resetTo(change.to()).metadata()
                            : "";
            requestTopic
                    .partitions()
                    .add(
                            new OffsetCommitRequestPartition()
                                    .setPartitionIndex(change.partition())
                                    .setCommittedOffset(change.to())
                                    .setCommittedMetadata(metadata));
        }
        OffsetCommitRequestData request =
                new OffsetCommitRequestData().setGroupId(group).setTopics(List.of(requestTopic));
        return offsets.commit(
                        LocalConsumerGroupAdmin.internalContext(ApiKeys.OFFSET_COMMIT), request)
                .thenApply(response -> outcome(response, group, changes));
    }

    private static ResetOutcome outcome(
            OffsetCommitResponseData response, String group, List<OffsetChange> changes) {
        Errors error = firstError(response);
        return switch (error) {
            case NONE -> new ResetOutcome.Done(changes);
            case UNKNOWN_MEMBER_ID ->
                    new ResetOutcome.Rejected(LocalConsumerGroupAdmin.activeGroupMessage(group));
            default -> new ResetOutcome.Rejected(error.message());
        };
    }

    static Errors firstError(OffsetCommitResponseData response) {
        return response.topics().stream()
                .flatMap(topic -> topic.partitions().stream())
                .map(partition -> Errors.forCode(partition.errorCode()))
                .filter(error -> error != Errors.NONE)
                .findFirst()
                .orElse(Errors.NONE);
    }
}
