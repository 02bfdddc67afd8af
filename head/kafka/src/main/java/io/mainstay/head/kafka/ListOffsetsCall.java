package io.mainstay.head.kafka;

import io.mainstay.topics.api.PartitionOffsets;
import io.mainstay.topics.api.TopicStore;
import io.mainstay.topics.api.TopicStore.TimedOffset;
import io.mainstay.topics.api.TopicView;

import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsPartition;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsTopic;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.message.ListOffsetsResponseData.ListOffsetsPartitionResponse;
import org.apache.kafka.common.message.ListOffsetsResponseData.ListOffsetsTopicResponse;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ListOffsetsRequest;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;

/// Handles ListOffsets: the first and the next offset of a partition, and offsets by timestamp.
record ListOffsetsCall(TopicStore logs) {

    private static final long LATEST = -1;
    private static final long EARLIEST = -2;
    private static final long MAX_TIMESTAMP = -3;
    private static final long EARLIEST_LOCAL = -4;
    private static final long LATEST_TIERED = -5;
    private static final long EARLIEST_PENDING_UPLOAD = -6;

    /// The request version that introduced each special timestamp.
    private static final Map<Long, Integer> FIRST_VERSIONS =
            Map.of(
                    LATEST, 1,
                    EARLIEST, 1,
                    MAX_TIMESTAMP, 7,
                    EARLIEST_LOCAL, 8,
                    LATEST_TIERED, 9,
                    EARLIEST_PENDING_UPLOAD, 11);

    private static final int FIRST_VERSION_WITH_EPOCHS = 4;
    private static final CompletableFuture<?> DONE = CompletableFuture.completedFuture(null);

    void list(KafkaCall call) {
        ListOffsetsRequestData request = call.data(ListOffsetsRequestData.class);
        Set<TopicPartition> duplicates =
                ((ListOffsetsRequest) call.request()).duplicatePartitions();
        ListOffsetsResponseData response = new ListOffsetsResponseData();
        List<CompletableFuture<?>> lookups = new ArrayList<>();
        for (ListOffsetsTopic topic : request.topics()) {
            ListOffsetsTopicResponse results = new ListOffsetsTopicResponse().setName(topic.name());
            response.topics().add(results);
            TopicView view = logs.topics().topic(topic.name());
            for (ListOffsetsPartition partition : topic.partitions()) {
                int index = partition.partitionIndex();
                ListOffsetsPartitionResponse result =
                        new ListOffsetsPartitionResponse().setPartitionIndex(index);
                results.partitions().add(result);
                if (duplicates.contains(new TopicPartition(topic.name(), index))) {
                    result.setErrorCode(Errors.INVALID_REQUEST.code());
                } else if (!isSupported(partition.timestamp(), call.version())) {
                    result.setErrorCode(Errors.UNSUPPORTED_VERSION.code());
                } else if (view == null || !view.hasPartition(index)) {
                    result.setErrorCode(Errors.UNKNOWN_TOPIC_OR_PARTITION.code());
                } else {
                    lookups.add(lookUp(call, view, partition, result));
                }
            }
        }
        CompletableFuture.allOf(lookups.toArray(CompletableFuture[]::new))
                .thenRun(() -> call.respond(response));
    }

    private static boolean isSupported(long timestamp, short version) {
        return timestamp >= 0
                || version >= FIRST_VERSIONS.getOrDefault(timestamp, Integer.MAX_VALUE);
    }

    private CompletableFuture<?> lookUp(
            KafkaCall call,
            TopicView topic,
            ListOffsetsPartition partition,
            ListOffsetsPartitionResponse result) {
        int index = partition.partitionIndex();
        PartitionOffsets position = logs.leaderOffsets(topic, index);
        if (position == null) {
            result.setErrorCode(Errors.NOT_LEADER_OR_FOLLOWER.code());
            return DONE;
        }
        Errors error =
                TopicResolver.epochError(partition.currentLeaderEpoch(), position.leaderEpoch());
        if (error != Errors.NONE) {
            result.setErrorCode(error.code());
            return DONE;
        }
        ListOffsetsRequestData request = call.data(ListOffsetsRequestData.class);
        boolean committedOnly =
                request.isolationLevel() != IsolationLevel.READ_UNCOMMITTED.id()
                        && request.replicaId() == ListOffsetsRequest.CONSUMER_REPLICA_ID;
        long end = committedOnly ? position.stableEnd() : position.end();
        long time = partition.timestamp();
        if (time == LATEST) {
            set(call, new TimedOffset(end, -1, position.leaderEpoch()), result);
        } else if (time == EARLIEST) {
            long start = position.start();
            set(call, new TimedOffset(start, -1, logs.epochAt(topic, index, start)), result);
        } else if (time >= 0 || FIRST_VERSIONS.containsKey(time)) {
            boolean byTime = time >= 0 || time == MAX_TIMESTAMP;
            CompletableFuture<Optional<TimedOffset>> search =
                    time >= 0
                            ? logs.offsetForTime(topic, index, time)
                            : byTime
                                    ? logs.offsetOfMaxTimestamp(topic, index)
                                    : tierBoundary(topic, index, time);
            return search.thenAccept(
                            found ->
                                    found.filter(
                                                    record ->
                                                            !byTime
                                                                    || !committedOnly
                                                                    || record.offset() < end)
                                            .ifPresent(record -> set(call, record, result)))
                    .exceptionally(
                            failure -> {
                                result.setErrorCode(errorOf(failure, topic, index).code());
                                return null;
                            });
        }

        return DONE;
    }

    private CompletableFuture<Optional<TimedOffset>> tierBoundary(
            TopicView topic, int partition, long time) {
        return logs.tierOffsets(topic, partition)
                .thenApply(
                        tiers -> {
                            long offset =
                                    time == EARLIEST_LOCAL
                                            ? tiers.localStart()
                                            : tiers.uploadedEnd() - (time == LATEST_TIERED ? 1 : 0);
                            return offset < 0
                                    ? Optional.empty()
                                    : Optional.of(
                                            new TimedOffset(
                                                    offset,
                                                    -1,
                                                    logs.epochAt(topic, partition, offset)));
                        });
    }

    private Errors errorOf(Throwable failure, TopicView topic, int partition) {
        if (logs.leaderOffsets(topic, partition) == null) {
            return Errors.NOT_LEADER_OR_FOLLOWER;
        }
        return failure.getCause() instanceof TimeoutException
                ? Errors.REQUEST_TIMED_OUT
                : Errors.KAFKA_STORAGE_ERROR;
    }

    private static void set(
            KafkaCall call, TimedOffset found, ListOffsetsPartitionResponse result) {
        result.setOffset(found.offset()).setTimestamp(found.timestampMs());
        if (call.version() >= FIRST_VERSION_WITH_EPOCHS) {
            result.setLeaderEpoch(found.leaderEpoch());
        }
    }
}
