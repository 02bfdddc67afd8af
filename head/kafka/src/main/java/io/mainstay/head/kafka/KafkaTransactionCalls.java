package io.mainstay.head.kafka;

import io.mainstay.topics.api.ProducerTransactions;
import io.mainstay.topics.api.ProducerTransactions.Done;
import io.mainstay.topics.api.ProducerTransactions.Outcome;
import io.mainstay.topics.api.ProducerTransactions.Producer;
import io.mainstay.topics.api.ProducerTransactions.Reason;
import io.mainstay.topics.api.ProducerTransactions.Rejected;
import io.mainstay.topics.api.TopicStore;
import io.mainstay.topics.api.TopicView;

import org.apache.kafka.common.message.AddOffsetsToTxnRequestData;
import org.apache.kafka.common.message.AddOffsetsToTxnResponseData;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData.AddPartitionsToTxnTopic;
import org.apache.kafka.common.message.AddPartitionsToTxnResponseData;
import org.apache.kafka.common.message.AddPartitionsToTxnResponseData.AddPartitionsToTxnPartitionResult;
import org.apache.kafka.common.message.AddPartitionsToTxnResponseData.AddPartitionsToTxnTopicResult;
import org.apache.kafka.common.message.EndTxnRequestData;
import org.apache.kafka.common.message.EndTxnResponseData;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.InitProducerIdResponseData;
import org.apache.kafka.common.protocol.Errors;

import java.util.HashSet;
import java.util.List;
import java.util.Set;

/// Handles the requests of transactional producers: InitProducerId, AddPartitionsToTxn,
/// AddOffsetsToTxn and EndTxn.
///
/// @param maxTimeoutMs the longest transaction timeout that a producer may request
record KafkaTransactionCalls(TopicStore logs, ProducerTransactions transactions, int maxTimeoutMs) {

    /// The version of EndTxn that belongs to version 2 of the transaction protocol.
    private static final int FIRST_VERSION_WITH_EPOCH_BUMP = 5;

    /// The first versions that support the error code `PRODUCER_FENCED`.
    private static final int FIRST_INIT_VERSION_WITH_FENCED = 4;

    private static final int FIRST_VERSION_WITH_FENCED = 2;

    void initProducerId(KafkaCall call) {
        InitProducerIdRequestData request = call.data(InitProducerIdRequestData.class);
        if (request.transactionalId().isEmpty()) {
            call.respond(errorResponse(Errors.INVALID_REQUEST));
        } else if (request.transactionTimeoutMs() <= 0
                || request.transactionTimeoutMs() > maxTimeoutMs) {
            call.respond(errorResponse(Errors.INVALID_TRANSACTION_TIMEOUT));
        } else {
            Producer existing = new Producer(request.producerId(), request.producerEpoch());
            transactions
                    .initProducer(
                            request.transactionalId(), request.transactionTimeoutMs(), existing)
                    .thenAccept(
                            outcome ->
                                    call.respond(
                                            outcome instanceof Done(Producer producer)
                                                    ? new InitProducerIdResponseData()
                                                            .setProducerId(producer.id())
                                                            .setProducerEpoch(producer.epoch())
                                                    : errorResponse(
                                                            error(
                                                                    outcome,
                                                                    call.version()
                                                                            >= FIRST_INIT_VERSION_WITH_FENCED))));
        }
    }

    private static InitProducerIdResponseData errorResponse(Errors error) {
        return new InitProducerIdResponseData()
                .setErrorCode(error.code())
                .setProducerEpoch((short) -1);
    }

    private static Errors error(Outcome outcome, boolean supportsFenced) {
        return outcome instanceof Rejected(Reason reason)
                ? switch (reason) {
                    case FENCED ->
                            supportsFenced ? Errors.PRODUCER_FENCED : Errors.INVALID_PRODUCER_EPOCH;
                    case UNKNOWN_PRODUCER -> Errors.INVALID_PRODUCER_ID_MAPPING;
                    case BUSY -> Errors.CONCURRENT_TRANSACTIONS;
                    case WRONG_STATE -> Errors.INVALID_TXN_STATE;

                    case NOT_COORDINATOR -> Errors.NOT_COORDINATOR;
                    case UNAVAILABLE -> Errors.COORDINATOR_NOT_AVAILABLE;
                    case TOO_MANY_IDS -> Errors.POLICY_VIOLATION;
                }
                : Errors.NONE;
    }

    void addPartitions(KafkaCall call) {
        AddPartitionsToTxnRequestData request = call.data(AddPartitionsToTxnRequestData.class);
        Set<Long> partitions = new HashSet<>();
        boolean allKnown = true;
        for (AddPartitionsToTxnTopic topic : request.v3AndBelowTopics()) {
            TopicView existing = logs.topics().topic(topic.name());
            for (int partition : topic.partitions()) {
                if (existing != null && existing.hasPartition(partition)) {
                    partitions.add(existing.partitionId(partition));
                } else {
                    allKnown = false;
                }
            }
        }
        if (!allKnown) {
            call.respond(addPartitionsResponse(request, Errors.OPERATION_NOT_ATTEMPTED));
            return;
        }
        transactions
                .addPartitions(
                        request.v3AndBelowTransactionalId(),
                        new Producer(
                                request.v3AndBelowProducerId(), request.v3AndBelowProducerEpoch()),
                        partitions,
                        List.of())
                .thenAccept(
                        outcome ->
                                call.respond(
                                        addPartitionsResponse(
                                                request,
                                                error(
                                                        outcome,
                                                        call.version()
                                                                >= FIRST_VERSION_WITH_FENCED))));
    }

    /// Builds a response with the same error for all partitions, except those that do not exist.
    private AddPartitionsToTxnResponseData addPartitionsResponse(
            AddPartitionsToTxnRequestData request, Errors error) {
        AddPartitionsToTxnResponseData response = new AddPartitionsToTxnResponseData();
        for (AddPartitionsToTxnTopic topic : request.v3AndBelowTopics()) {
            AddPartitionsToTxnTopicResult topicResult =
                    new AddPartitionsToTxnTopicResult().setName(topic.name());
            TopicView existing = logs.topics().topic(topic.name());
            for (int partition : topic.partitions()) {
                boolean exists = existing != null && existing.hasPartition(partition);
                topicResult
                        .resultsByPartition()
                        .add(
                                new AddPartitionsToTxnPartitionResult()
                                        .setPartitionIndex(partition)
                                        .setPartitionErrorCode(
                                                (exists ? error : Errors.UNKNOWN_TOPIC_OR_PARTITION)
                                                        .code()));
            }
            response.resultsByTopicV3AndBelow().add(topicResult);
        }
        return response;
    }

    void addOffsets(KafkaCall call) {
        AddOffsetsToTxnRequestData request = call.data(AddOffsetsToTxnRequestData.class);
        transactions
                .addPartitions(
                        request.transactionalId(),
                        new Producer(request.producerId(), request.producerEpoch()),
                        List.of(),
                        List.of(request.groupId()))
                .thenAccept(
                        outcome ->
                                call.respond(
                                        new AddOffsetsToTxnResponseData()
                                                .setErrorCode(
                                                        error(
                                                                        outcome,
                                                                        call.version()
                                                                                >= FIRST_VERSION_WITH_FENCED)
                                                                .code())));
    }

    void endTransaction(KafkaCall call) {
        EndTxnRequestData request = call.data(EndTxnRequestData.class);
        if (request.transactionalId().isEmpty()) {
            call.respond(new EndTxnResponseData().setErrorCode(Errors.INVALID_REQUEST.code()));
            return;
        }
        boolean bumpsEpoch = call.version() >= FIRST_VERSION_WITH_EPOCH_BUMP;
        transactions
                .endTransaction(
                        request.transactionalId(),
                        new Producer(request.producerId(), request.producerEpoch()),
                        request.committed(),
                        bumpsEpoch)
                .thenAccept(
                        outcome -> {
                            EndTxnResponseData response =
                                    new EndTxnResponseData()
                                            .setErrorCode(
                                                    error(
                                                                    outcome,
                                                                    call.version()
                                                                            >= FIRST_VERSION_WITH_FENCED)
                                                            .code());
                            if (bumpsEpoch && outcome instanceof Done(Producer next)) {
                                response.setProducerId(next.id()).setProducerEpoch(next.epoch());
                            }
                            call.respond(response);
                        });
    }
}
