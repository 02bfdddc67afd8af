package io.mainstay.head.kafka;

import io.mainstay.log.api.TopicStore;
import io.mainstay.log.api.PartitionProducers;
import io.mainstay.log.api.PartitionProducers.AbortResult;
import io.mainstay.log.api.PartitionProducers.ActiveProducer;
import io.mainstay.log.api.ProducerTransactions.Producer;
import io.mainstay.log.api.TopicView;

import org.apache.kafka.common.message.DescribeProducersRequestData;
import org.apache.kafka.common.message.DescribeProducersRequestData.TopicRequest;
import org.apache.kafka.common.message.DescribeProducersResponseData;
import org.apache.kafka.common.message.DescribeProducersResponseData.PartitionResponse;
import org.apache.kafka.common.message.DescribeProducersResponseData.ProducerState;
import org.apache.kafka.common.message.DescribeProducersResponseData.TopicResponse;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData.WritableTxnMarker;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData.WritableTxnMarkerTopic;
import org.apache.kafka.common.message.WriteTxnMarkersResponseData;
import org.apache.kafka.common.message.WriteTxnMarkersResponseData.WritableTxnMarkerPartitionResult;
import org.apache.kafka.common.message.WriteTxnMarkersResponseData.WritableTxnMarkerResult;
import org.apache.kafka.common.message.WriteTxnMarkersResponseData.WritableTxnMarkerTopicResult;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/// Tells admins who writes to a partition, and ends there what a producer left open.
record ProducerCalls(TopicStore logs, PartitionProducers producers) {

    /// Kafka's word for a coordinator that has written nothing there.
    private static final int NO_COORDINATOR = -1;

    void describe(Call call) {
        DescribeProducersResponseData answer = new DescribeProducersResponseData();
        List<CompletableFuture<?>> found = new ArrayList<>();
        for (TopicRequest topic : call.data(DescribeProducersRequestData.class).topics()) {
            TopicResponse its = new TopicResponse().setName(topic.name());
            answer.topics().add(its);
            TopicView known = logs.topics().topic(topic.name());
            for (int partition : topic.partitionIndexes()) {
                PartitionResponse response = new PartitionResponse().setPartitionIndex(partition);
                its.partitions().add(response);
                if (known == null || !known.hasPartition(partition)) {
                    response.setErrorCode(Errors.UNKNOWN_TOPIC_OR_PARTITION.code());
                    continue;
                }
                CompletableFuture<Void> told = new CompletableFuture<>();
                found.add(told);
                producers.list(
                        known,
                        partition,
                        all -> {
                            describe(all, response);
                            told.complete(null);
                        });
            }
        }
        CompletableFuture.allOf(found.toArray(CompletableFuture[]::new))
                .thenRun(() -> call.answer(answer));
    }

    private static void describe(@Nullable List<ActiveProducer> all, PartitionResponse response) {
        if (all == null) {
            response.setErrorCode(Errors.NOT_LEADER_OR_FOLLOWER.code());
            return;
        }
        for (ActiveProducer one : all) {
            response.activeProducers()
                    .add(
                            new ProducerState()
                                    .setProducerId(one.producer().id())
                                    .setProducerEpoch(one.producer().epoch())
                                    .setLastSequence(one.lastSequence())
                                    .setLastTimestamp(one.lastWriteMs())
                                    .setCoordinatorEpoch(NO_COORDINATOR)
                                    .setCurrentTxnStartOffset(one.transactionStartOffset()));
        }
    }

    /// Only to abort: nodes tell each other of commits in a way of their own.
    void end(Call call) {
        WriteTxnMarkersResponseData answer = new WriteTxnMarkersResponseData();
        List<CompletableFuture<?>> ended = new ArrayList<>();
        for (WritableTxnMarker marker : call.data(WriteTxnMarkersRequestData.class).markers()) {
            WritableTxnMarkerResult result =
                    new WritableTxnMarkerResult().setProducerId(marker.producerId());
            answer.markers().add(result);
            for (WritableTxnMarkerTopic topic : marker.topics()) {
                WritableTxnMarkerTopicResult its =
                        new WritableTxnMarkerTopicResult().setName(topic.name());
                result.topics().add(its);
                for (int partition : topic.partitionIndexes()) {
                    WritableTxnMarkerPartitionResult response =
                            new WritableTxnMarkerPartitionResult().setPartitionIndex(partition);
                    its.partitions().add(response);
                    ended.add(
                            end(marker, topic.name(), partition)
                                    .thenAccept(error -> response.setErrorCode(error.code())));
                }
            }
        }
        CompletableFuture.allOf(ended.toArray(CompletableFuture[]::new))
                .thenRun(() -> call.answer(answer));
    }

    private CompletableFuture<Errors> end(WritableTxnMarker marker, String topic, int partition) {
        TopicView known = logs.topics().topic(topic);
        if (marker.transactionResult()) {
            return CompletableFuture.completedFuture(Errors.INVALID_REQUEST);
        }
        if (known == null || !known.hasPartition(partition)) {
            return CompletableFuture.completedFuture(Errors.UNKNOWN_TOPIC_OR_PARTITION);
        }
        return producers
                .abortHanging(known, partition, new Producer(marker.producerId(), marker.producerEpoch()))
                .thenApply(ProducerCalls::error);
    }

    private static Errors error(AbortResult outcome) {
        return switch (outcome) {
            case DONE -> Errors.NONE;
            case STILL_OPEN -> Errors.CONCURRENT_TRANSACTIONS;
            case NOT_LEADER -> Errors.NOT_LEADER_OR_FOLLOWER;
        };
    }
}
