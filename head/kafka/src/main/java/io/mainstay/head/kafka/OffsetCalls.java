package io.mainstay.head.kafka;

import io.mainstay.common.Result;
import io.mainstay.topics.api.AppendError;
import io.mainstay.topics.api.AppendedBatch;
import io.mainstay.topics.api.PartitionOffsets;
import io.mainstay.topics.api.TopicSetting;
import io.mainstay.topics.api.TopicStore;
import io.mainstay.topics.api.TopicStore.EpochEnd;
import io.mainstay.topics.api.TopicView;

import org.apache.kafka.common.message.DeleteRecordsRequestData;
import org.apache.kafka.common.message.DeleteRecordsResponseData;
import org.apache.kafka.common.message.DeleteRecordsResponseData.DeleteRecordsPartitionResult;
import org.apache.kafka.common.message.DeleteRecordsResponseData.DeleteRecordsTopicResult;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData;
import org.apache.kafka.common.message.OffsetForLeaderEpochResponseData;
import org.apache.kafka.common.message.OffsetForLeaderEpochResponseData.EpochEndOffset;
import org.apache.kafka.common.message.OffsetForLeaderEpochResponseData.OffsetForLeaderTopicResult;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/// Handles OffsetForLeaderEpoch and DeleteRecords.
record OffsetCalls(TopicStore logs, TopicResolver topics) {

    void offsetForLeaderEpoch(KafkaCall call) {
        OffsetForLeaderEpochRequestData request = call.data(OffsetForLeaderEpochRequestData.class);
        OffsetForLeaderEpochResponseData response = new OffsetForLeaderEpochResponseData();
        for (var topic : request.topics()) {
            OffsetForLeaderTopicResult topicResult =
                    new OffsetForLeaderTopicResult().setTopic(topic.topic());
            response.topics().add(topicResult);
            TopicView view = logs.topics().topic(topic.topic());
            for (var partition : topic.partitions()) {
                EpochEndOffset end = new EpochEndOffset().setPartition(partition.partition());
                topicResult.partitions().add(end);
                PartitionOffsets position =
                        view == null ? null : logs.leaderOffsets(view, partition.partition());
                EpochEnd found =
                        view == null
                                ? null
                                : logs.endOfEpoch(
                                        view, partition.partition(), partition.leaderEpoch());
                if (position == null || found == null) {
                    end.setErrorCode(
                            (view == null || !view.hasPartition(partition.partition())
                                            ? Errors.UNKNOWN_TOPIC_OR_PARTITION
                                            : Errors.NOT_LEADER_OR_FOLLOWER)
                                    .code());
                    continue;
                }
                Errors error =
                        TopicResolver.epochError(
                                partition.currentLeaderEpoch(), position.leaderEpoch());
                end.setErrorCode(error.code());
                if (error == Errors.NONE) {
                    end.setLeaderEpoch(found.epoch()).setEndOffset(found.endOffset());
                }
            }
        }
        call.respond(response);
    }

    void deleteRecords(KafkaCall call) {
        DeleteRecordsRequestData request = call.data(DeleteRecordsRequestData.class);
        DeleteRecordsResponseData response = new DeleteRecordsResponseData();
        List<CompletableFuture<?>> deletions = new ArrayList<>();
        for (var topic : request.topics()) {
            DeleteRecordsTopicResult topicResult =
                    new DeleteRecordsTopicResult().setName(topic.name());
            response.topics().add(topicResult);
            TopicView view = logs.topics().topic(topic.name());
            for (var partition : topic.partitions()) {
                DeleteRecordsPartitionResult result =
                        new DeleteRecordsPartitionResult()
                                .setPartitionIndex(partition.partitionIndex())
                                .setLowWatermark(-1);
                topicResult.partitions().add(result);
                Errors error =
                        deletionError(
                                topic.name(), view, partition.partitionIndex(), partition.offset());
                if (view == null || error != Errors.NONE) {
                    result.setErrorCode(error.code());
                } else {
                    deletions.add(deleteBefore(view, partition.offset(), result));
                }
            }
        }
        CompletableFuture.allOf(deletions.toArray(CompletableFuture[]::new))
                .thenRun(() -> call.respond(response));
    }

    private Errors deletionError(
            String name, @Nullable TopicView topic, int partition, long offset) {
        if (TopicResolver.isInternal(name)) {
            return Errors.INVALID_TOPIC_EXCEPTION;
        }
        if (topic == null || !topic.hasPartition(partition)) {
            return Errors.UNKNOWN_TOPIC_OR_PARTITION;
        }
        PartitionOffsets position = logs.leaderOffsets(topic, partition);
        if (position == null) {
            return Errors.NOT_LEADER_OR_FOLLOWER;
        }
        if (topic.isCompacted() && !topic.setting(TopicSetting.CLEANUP_POLICY).contains("delete")) {
            return Errors.POLICY_VIOLATION;
        }
        return offset < -1 || offset > position.end() ? Errors.OFFSET_OUT_OF_RANGE : Errors.NONE;
    }

    private CompletableFuture<?> deleteBefore(
            TopicView topic, long offset, DeleteRecordsPartitionResult result) {
        CompletableFuture<Result<AppendedBatch>> done = new CompletableFuture<>();
        logs.truncate(topic, result.partitionIndex(), offset, done::complete);
        return done.thenAccept(
                outcome -> {
                    if (outcome
                            instanceof Result.Applied(AppendedBatch.Stored(long _, long start))) {
                        result.setLowWatermark(start);
                    } else if (outcome instanceof Result.Rejected<AppendedBatch> refused
                            && refused.reason() == AppendError.NOT_LEADER) {
                        result.setErrorCode(Errors.NOT_LEADER_OR_FOLLOWER.code());
                    } else {
                        result.setErrorCode(Errors.REQUEST_TIMED_OUT.code());
                    }
                });
    }
}
