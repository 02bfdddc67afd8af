package io.mainstay.head.kafka;

import io.mainstay.topics.api.PartitionProducers;
import io.mainstay.topics.api.PartitionProducers.AbortResult;
import io.mainstay.topics.api.PartitionProducers.ActiveProducer;
import io.mainstay.topics.api.ProducerTransactions.Producer;
import io.mainstay.topics.api.TopicStore;
import io.mainstay.topics.api.TopicView;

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

/// Handles DescribeProducers and WriteTxnMarkers, with which admins list a partition's producers
/// and abort hanging transactions.
record ProducerStateCalls(TopicStore logs, PartitionProducers producers) {

    /// Kafka's coordinator epoch for a partition to which no coordinator has written.
    private static final int NO_COORDINATOR = -1;

    void describe(KafkaCall call) {
        DescribeProducersResponseData answer = new DescribeProducersResponseData();
        List<CompletableFuture<?>> lookups = new ArrayList<>();
        for (TopicRequest topic : call.data(DescribeProducersRequestData.class).topics()) {
            TopicResponse topicResult = new TopicResponse().setName(topic.name());
            answer.topics().add(topicResult);
            TopicView view = logs.topics().topic(topic.name());
            for (int partition : topic.partitionIndexes()) {
                PartitionResponse response = new PartitionResponse().setPartitionIndex(partition);
                topicResult.partitions().add(response);
                if (view == null || !view.hasPartition(partition)) {
                    response.setErrorCode(Errors.UNKNOWN_TOPIC_OR_PARTITION.code());
                    continue;
                }
                CompletableFuture<Void> done = new CompletableFuture<>();
                lookups.add(done);
                producers.list(
                        view,
                        partition,
                        all -> {
                            describe(all, response);
                            done.complete(null);
                        });
            }
        }
        CompletableFuture.allOf(lookups.toArray(CompletableFuture[]::new))
                .thenRun(() -> call.respond(answer));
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

    /// Handles WriteTxnMarkers, for aborts only. Nodes propagate commits through their own
    /// protocol.
    void abortTransaction(KafkaCall call) {
        WriteTxnMarkersResponseData answer = new WriteTxnMarkersResponseData();
        List<CompletableFuture<?>> aborts = new ArrayList<>();
        for (WritableTxnMarker marker : call.data(WriteTxnMarkersRequestData.class).markers()) {
            WritableTxnMarkerResult result =
                    new WritableTxnMarkerResult().setProducerId(marker.producerId());
            answer.markers().add(result);
            for (WritableTxnMarkerTopic topic : marker.topics()) {
                WritableTxnMarkerTopicResult topicResult =
                        new WritableTxnMarkerTopicResult().setName(topic.name());
                result.topics().add(topicResult);
                for (int partition : topic.partitionIndexes()) {
                    WritableTxnMarkerPartitionResult response =
                            new WritableTxnMarkerPartitionResult().setPartitionIndex(partition);
                    topicResult.partitions().add(response);
                    aborts.add(
                            abortTransaction(marker, topic.name(), partition)
                                    .thenAccept(error -> response.setErrorCode(error.code())));
                }
            }
        }
        CompletableFuture.allOf(aborts.toArray(CompletableFuture[]::new))
                .thenRun(() -> call.respond(answer));
    }

    private CompletableFuture<Errors> abortTransaction(
            WritableTxnMarker marker, String topic, int partition) {
        TopicView view = logs.topics().topic(topic);
        if (marker.transactionResult()) {
            return CompletableFuture.completedFuture(Errors.INVALID_REQUEST);
        }
        if (view == null || !view.hasPartition(partition)) {
            return CompletableFuture.completedFuture(Errors.UNKNOWN_TOPIC_OR_PARTITION);
        }
        return producers
                .abortHanging(
                        view, partition, new Producer(marker.producerId(), marker.producerEpoch()))
                .thenApply(ProducerStateCalls::error);
    }

    private static Errors error(AbortResult outcome) {
        return switch (outcome) {
            case DONE -> Errors.NONE;
            case STILL_OPEN -> Errors.CONCURRENT_TRANSACTIONS;
            case NOT_LEADER -> Errors.NOT_LEADER_OR_FOLLOWER;
        };
    }
}
