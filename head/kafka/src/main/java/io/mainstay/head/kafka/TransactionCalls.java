package io.mainstay.head.kafka;

import io.mainstay.log.api.TopicStore;
import io.mainstay.log.api.ProducerTransactions;
import io.mainstay.log.api.ProducerTransactions.Done;
import io.mainstay.log.api.ProducerTransactions.Outcome;
import io.mainstay.log.api.ProducerTransactions.Producer;
import io.mainstay.log.api.ProducerTransactions.Reason;
import io.mainstay.log.api.ProducerTransactions.Rejected;
import io.mainstay.log.api.TopicView;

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

/// Transactions of producers: begun, extended and ended.
///
/// @param maxTimeoutMs the longest transaction timeout that a producer may ask for
record TransactionCalls(TopicStore logs, ProducerTransactions transactions, int maxTimeoutMs) {

    /// The version of EndTxn that belongs to version 2 of the transaction protocol.
    private static final int SINCE_EPOCH_BUMP = 5;

    /// Versions since which a fenced producer is told so in a word of its own.
    private static final int INIT_SINCE_FENCED = 4;

    private static final int SINCE_FENCED = 2;

    void begin(Call call) {
        InitProducerIdRequestData asked = call.data(InitProducerIdRequestData.class);
        if (asked.transactionalId().isEmpty()) {
            call.answer(refused(Errors.INVALID_REQUEST));
        } else if (asked.transactionTimeoutMs() <= 0
                || asked.transactionTimeoutMs() > maxTimeoutMs) {
            call.answer(refused(Errors.INVALID_TRANSACTION_TIMEOUT));
        } else {
            Producer known = new Producer(asked.producerId(), asked.producerEpoch());
            transactions
                    .initProducer(asked.transactionalId(), asked.transactionTimeoutMs(), known)
                    .thenAccept(
                            outcome ->
                                    call.answer(
                                            outcome instanceof Done(Producer producer)
                                                    ? new InitProducerIdResponseData()
                                                            .setProducerId(producer.id())
                                                            .setProducerEpoch(producer.epoch())
                                                    : refused(
                                                            error(
                                                                    outcome,
                                                                    call.version()
                                                                            >= INIT_SINCE_FENCED))));
        }
    }

    private static InitProducerIdResponseData refused(Errors error) {
        return new InitProducerIdResponseData()
                .setErrorCode(error.code())
                .setProducerEpoch((short) -1);
    }

    private static Errors error(Outcome outcome, boolean knowsFenced) {
        return outcome instanceof Rejected(Reason reason)
                ? switch (reason) {
                    case FENCED ->
                            knowsFenced ? Errors.PRODUCER_FENCED : Errors.INVALID_PRODUCER_EPOCH;
                    case UNKNOWN_PRODUCER -> Errors.INVALID_PRODUCER_ID_MAPPING;
                    case BUSY -> Errors.CONCURRENT_TRANSACTIONS;
                    case WRONG_STATE -> Errors.INVALID_TXN_STATE;

                    case NOT_COORDINATOR -> Errors.NOT_COORDINATOR;
                    case UNAVAILABLE -> Errors.COORDINATOR_NOT_AVAILABLE;
                }
                : Errors.NONE;
    }

    void addPartitions(Call call) {
        AddPartitionsToTxnRequestData asked = call.data(AddPartitionsToTxnRequestData.class);
        Set<Long> partitions = new HashSet<>();
        boolean allKnown = true;
        for (AddPartitionsToTxnTopic topic : asked.v3AndBelowTopics()) {
            TopicView known = logs.topics().topic(topic.name());
            for (int partition : topic.partitions()) {
                if (known != null && known.hasPartition(partition)) {
                    partitions.add(known.partitionId(partition));
                } else {
                    allKnown = false;
                }
            }
        }
        if (!allKnown) {
            call.answer(added(asked, Errors.OPERATION_NOT_ATTEMPTED));
            return;
        }
        transactions
                .addPartitions(
                        asked.v3AndBelowTransactionalId(),
                        new Producer(asked.v3AndBelowProducerId(), asked.v3AndBelowProducerEpoch()),
                        partitions,
                        List.of())
                .thenAccept(
                        outcome ->
                                call.answer(
                                        added(
                                                asked,
                                                error(outcome, call.version() >= SINCE_FENCED))));
    }

    /// The same for all, but that those are named which do not exist.
    private AddPartitionsToTxnResponseData added(
            AddPartitionsToTxnRequestData asked, Errors error) {
        AddPartitionsToTxnResponseData answer = new AddPartitionsToTxnResponseData();
        for (AddPartitionsToTxnTopic topic : asked.v3AndBelowTopics()) {
            AddPartitionsToTxnTopicResult its =
                    new AddPartitionsToTxnTopicResult().setName(topic.name());
            TopicView known = logs.topics().topic(topic.name());
            for (int partition : topic.partitions()) {
                boolean there = known != null && known.hasPartition(partition);
                its.resultsByPartition()
                        .add(
                                new AddPartitionsToTxnPartitionResult()
                                        .setPartitionIndex(partition)
                                        .setPartitionErrorCode(
                                                (there ? error : Errors.UNKNOWN_TOPIC_OR_PARTITION)
                                                        .code()));
            }
            answer.resultsByTopicV3AndBelow().add(its);
        }
        return answer;
    }

    void addOffsets(Call call) {
        AddOffsetsToTxnRequestData asked = call.data(AddOffsetsToTxnRequestData.class);
        transactions
                .addPartitions(
                        asked.transactionalId(),
                        new Producer(asked.producerId(), asked.producerEpoch()),
                        List.of(),
                        List.of(asked.groupId()))
                .thenAccept(
                        outcome ->
                                call.answer(
                                        new AddOffsetsToTxnResponseData()
                                                .setErrorCode(
                                                        error(
                                                                        outcome,
                                                                        call.version()
                                                                                >= SINCE_FENCED)
                                                                .code())));
    }

    void end(Call call) {
        EndTxnRequestData asked = call.data(EndTxnRequestData.class);
        if (asked.transactionalId().isEmpty()) {
            call.answer(new EndTxnResponseData().setErrorCode(Errors.INVALID_REQUEST.code()));
            return;
        }
        boolean bumpsEpoch = call.version() >= SINCE_EPOCH_BUMP;
        transactions
                .endTransaction(
                        asked.transactionalId(),
                        new Producer(asked.producerId(), asked.producerEpoch()),
                        asked.committed(),
                        bumpsEpoch)
                .thenAccept(
                        outcome -> {
                            EndTxnResponseData response =
                                    new EndTxnResponseData()
                                            .setErrorCode(
                                                    error(outcome, call.version() >= SINCE_FENCED)
                                                            .code());
                            if (bumpsEpoch && outcome instanceof Done(Producer next)) {
                                response.setProducerId(next.id()).setProducerEpoch(next.epoch());
                            }
                            call.answer(response);
                        });
    }
}
