package io.mainstay.head.kafka;

import io.mainstay.log.api.AppendOutcome;
import io.mainstay.log.api.PartitionOffsets;
import io.mainstay.log.api.TopicStore;
import io.mainstay.log.api.TopicStore.EpochEnd;
import io.mainstay.log.api.TopicSetting;
import io.mainstay.log.api.TopicView;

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
record OffsetCalls(TopicStore logs, Topics topics) {

    void epochEnds(Call call) {
        OffsetForLeaderEpochRequestData asked = call.data(OffsetForLeaderEpochRequestData.class);
        OffsetForLeaderEpochResponseData answer = new OffsetForLeaderEpochResponseData();
        for (var topic : asked.topics()) {
            OffsetForLeaderTopicResult its =
                    new OffsetForLeaderTopicResult().setTopic(topic.topic());
            answer.topics().add(its);
            TopicView known = logs.topics().topic(topic.topic());
            for (var partition : topic.partitions()) {
                EpochEndOffset end = new EpochEndOffset().setPartition(partition.partition());
                its.partitions().add(end);
                PartitionOffsets position =
                        known == null ? null : logs.leaderOffsets(known, partition.partition());
                EpochEnd found =
                        known == null
                                ? null
                                : logs.endOfEpoch(
                                        known, partition.partition(), partition.leaderEpoch());
                if (position == null || found == null) {
                    end.setErrorCode(
                            (known == null || !known.hasPartition(partition.partition())
                                            ? Errors.UNKNOWN_TOPIC_OR_PARTITION
                                            : Errors.NOT_LEADER_OR_FOLLOWER)
                                    .code());
                    continue;
                }
                Errors error =
                        Topics.epochError(partition.currentLeaderEpoch(), position.leaderEpoch());
                end.setErrorCode(error.code());
                if (error == Errors.NONE) {
                    end.setLeaderEpoch(found.epoch()).setEndOffset(found.endOffset());
                }
            }
        }
        call.answer(answer);
    }

    void deleteRecords(Call call) {
        DeleteRecordsRequestData asked = call.data(DeleteRecordsRequestData.class);
        DeleteRecordsResponseData answer = new DeleteRecordsResponseData();
        List<CompletableFuture<?>> gone = new ArrayList<>();
        for (var topic : asked.topics()) {
            DeleteRecordsTopicResult its = new DeleteRecordsTopicResult().setName(topic.name());
            answer.topics().add(its);
            TopicView known = logs.topics().topic(topic.name());
            for (var partition : topic.partitions()) {
                DeleteRecordsPartitionResult result =
                        new DeleteRecordsPartitionResult()
                                .setPartitionIndex(partition.partitionIndex())
                                .setLowWatermark(-1);
                its.partitions().add(result);
                Errors error =
                        deletionError(
                                topic.name(),
                                known,
                                partition.partitionIndex(),
                                partition.offset());
                if (known == null || error != Errors.NONE) {
                    result.setErrorCode(error.code());
                } else {
                    gone.add(deleteBefore(known, partition.offset(), result));
                }
            }
        }
        CompletableFuture.allOf(gone.toArray(CompletableFuture[]::new))
                .thenRun(() -> call.answer(answer));
    }

    private Errors deletionError(
            String name, @Nullable TopicView topic, int partition, long offset) {
        if (Topics.isInternal(name)) {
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
        CompletableFuture<AppendOutcome> done = new CompletableFuture<>();
        logs.truncate(topic, result.partitionIndex(), offset, done::complete);
        return done.thenAccept(
                outcome -> {
                    if (outcome instanceof AppendOutcome.Stored(long _, long start)) {
                        result.setLowWatermark(start);
                    } else if (outcome instanceof AppendOutcome.Rejected refused
                            && refused.reason() == AppendOutcome.Reason.NOT_LEADER) {
                        result.setErrorCode(Errors.NOT_LEADER_OR_FOLLOWER.code());
                    } else {
                        result.setErrorCode(Errors.REQUEST_TIMED_OUT.code());
                    }
                });
    }
}
