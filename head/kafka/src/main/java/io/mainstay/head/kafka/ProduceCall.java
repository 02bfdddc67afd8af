package io.mainstay.head.kafka;

import io.mainstay.common.Result;
import io.mainstay.common.Result.Rejected;
import io.mainstay.head.base.traffic.FlowCounter;
import io.mainstay.head.base.traffic.FlowKind;
import io.mainstay.topics.api.AppendError;
import io.mainstay.topics.api.AppendedBatch;
import io.mainstay.topics.api.AppendedBatch.Stored;
import io.mainstay.topics.api.InvalidRecords;
import io.mainstay.topics.api.InvalidRecords.RecordError;
import io.mainstay.topics.api.PartitionOffsets;
import io.mainstay.topics.api.TopicSetting;
import io.mainstay.topics.api.TopicStore;
import io.mainstay.topics.api.TopicView;
import io.mainstay.topics.api.TransactionalWrite;
import io.mainstay.topics.batch.BatchEnvelope;

import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.message.ProduceResponseData.BatchIndexAndErrorMessage;
import org.apache.kafka.common.message.ProduceResponseData.PartitionProduceResponse;
import org.apache.kafka.common.message.ProduceResponseData.TopicProduceResponse;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;

/// Handles Produce. Whatever `acks` the producer sets, the response is sent once the records are on
/// disk on a majority of replicas. With `acks=0` the connection sends no response, and closes if
/// there is an error.
record ProduceCall(TopicStore logs, TopicResolver topics) {

    private static final int FIRST_VERSION_WITH_IDS = 13;
    private static final int FIRST_VERSION_WITH_ABORTABLE = 11;
    private static final int FIRST_VERSION_WITH_IMPLICIT_ADD = 12;
    private static final int FIRST_VERSION_WITH_ZSTD = 7;

    /// Limit on the invalid records listed in one response.
    private static final int MAX_RECORD_ERRORS = 16_384;

    /// Rejections for which Kafka does not report the log start offset.
    private static final Set<AppendError> WITHOUT_START_OFFSET =
            Set.of(
                    AppendError.NO_PARTITION,
                    AppendError.NOT_LEADER,
                    AppendError.CORRUPT,
                    AppendError.TOO_LARGE,
                    AppendError.NO_TRANSACTION,
                    AppendError.UNKNOWN_PRODUCER,
                    AppendError.CONCURRENT_TRANSACTION);

    void produce(KafkaCall call) {
        ProduceRequestData request = call.data(ProduceRequestData.class);
        if (request.transactionalId() == null && hasTransactionalBatch(request)) {
            // Without the id, the ACLs of transactional ids could not be checked.
            call.reject(Errors.TRANSACTIONAL_ID_AUTHORIZATION_FAILED.exception());
            return;
        }
        if (request.acks() < -1 || request.acks() > 1) {
            call.reject(Errors.INVALID_REQUIRED_ACKS.exception());
            return;
        }
        TransactionalWrite transaction =
                request.transactionalId() == null
                        ? null
                        : new TransactionalWrite(
                                request.transactionalId(),
                                call.version() >= FIRST_VERSION_WITH_IMPLICIT_ADD);
        ProduceResponseData produceResponse = new ProduceResponseData();
        // Starts at 1, so that no response is sent until all appends are submitted.
        AtomicInteger pending = new AtomicInteger(1);
        AtomicInteger listedErrors = new AtomicInteger();
        for (TopicProduceData topic : request.topicData()) {
            TopicProduceResponse topicResponse =
                    new TopicProduceResponse().setName(topic.name()).setTopicId(topic.topicId());
            produceResponse.responses().add(topicResponse);
            TopicView view =
                    topics.find(
                            call.version(), FIRST_VERSION_WITH_IDS, topic.name(), topic.topicId());
            for (PartitionProduceData partition : topic.partitionData()) {
                PartitionProduceResponse response =
                        new PartitionProduceResponse()
                                .setIndex(partition.index())
                                .setBaseOffset(-1);
                topicResponse.partitionResponses().add(response);
                if (view == null) {
                    response.setErrorCode(
                            TopicResolver.notFoundError(call.version(), FIRST_VERSION_WITH_IDS)
                                    .code());
                    continue;
                }
                Errors error = requestError(view, partition, call.version());
                if (error != Errors.NONE) {
                    response.setErrorCode(error.code());
                    continue;
                }
                pending.incrementAndGet();
                FlowCounter flow = call.caller().traffic().flow(FlowKind.TOPIC_WRITE, view.name());
                int records = BatchEnvelope.recordCount(batch(partition));
                logs.append(
                        view,
                        partition.index(),
                        batch(partition),
                        transaction,
                        request.acks() == -1,
                        outcome -> {
                            count(outcome, records, flow);
                            applyOutcome(outcome, call.version(), response);
                            addDetails(outcome, view, response, listedErrors);
                            countDown(call, produceResponse, pending);
                        });
            }
        }
        countDown(call, produceResponse, pending);
    }

    private static void count(Result<AppendedBatch> outcome, int records, FlowCounter flow) {
        if (outcome instanceof Result.Applied(Stored _)) {
            flow.add(records);
        } else if (!outcome.isApplied()) {
            flow.addError();
        }
    }

    private static boolean hasTransactionalBatch(ProduceRequestData request) {
        for (TopicProduceData topic : request.topicData()) {
            for (PartitionProduceData partition : topic.partitionData()) {
                if (BatchEnvelope.of(batch(partition)).transactional()) {
                    return true;
                }
            }
        }
        return false;
    }

    /// Runs the checks that Kafka makes before it looks for the partition's leader.
    private static Errors requestError(
            TopicView topic, PartitionProduceData partition, short version) {
        if (!topic.hasPartition(partition.index())) {
            return Errors.UNKNOWN_TOPIC_OR_PARTITION;
        }
        BatchEnvelope batch = BatchEnvelope.of(batch(partition));
        Rejected<AppendedBatch> framing = batch.malformed();
        if (framing != null) {
            return framing.reason() == AppendError.CORRUPT
                    ? Errors.CORRUPT_MESSAGE
                    : Errors.INVALID_RECORD;
        }
        if (version < FIRST_VERSION_WITH_ZSTD && batch.zstd()) {
            return Errors.UNSUPPORTED_COMPRESSION_TYPE;
        }
        return TopicResolver.isInternal(topic.name())
                ? Errors.INVALID_TOPIC_EXCEPTION
                : Errors.NONE;
    }

    /// Adds the append time of a stored batch, or the invalid records of a rejected one.
    ///
    /// @param listedErrors counts the record errors in the whole response
    private void addDetails(
            Result<AppendedBatch> outcome,
            TopicView topic,
            PartitionProduceResponse response,
            AtomicInteger listedErrors) {
        if (response.errorCode() == Errors.NONE.code()) {
            if (topic.setting(TopicSetting.MESSAGE_TIMESTAMP_TYPE).equals("LogAppendTime")) {
                response.setLogAppendTimeMs(
                        logs.batchTimestamp(topic, response.index(), response.baseOffset()));
            }
        } else if (outcome instanceof Rejected<AppendedBatch> rejected
                && !WITHOUT_START_OFFSET.contains(AppendError.of(rejected.reason()))) {
            PartitionOffsets position = logs.leaderOffsets(topic, response.index());
            response.setLogStartOffset(position == null ? -1 : position.start());
            List<RecordError> records = InvalidRecords.in(rejected);
            if (listedErrors.getAndAdd(records.size()) < MAX_RECORD_ERRORS) {
                for (RecordError error : records) {
                    response.recordErrors()
                            .add(
                                    new BatchIndexAndErrorMessage()
                                            .setBatchIndex(error.index())
                                            .setBatchIndexErrorMessage(error.message()));
                }
            }
        }
    }

    private static ByteBuffer batch(PartitionProduceData partition) {
        return partition.records() instanceof MemoryRecords records
                ? records.buffer()
                : ByteBuffer.allocate(0);
    }

    /// Returns the first error in the response to a produce request, or `null` if it has none.
    ///
    /// @param response `null` if the request was rejected as a whole
    static @Nullable Errors firstError(@Nullable ApiMessage response) {
        if (!(response instanceof ProduceResponseData data)) {
            return Errors.INVALID_REQUEST;
        }
        for (TopicProduceResponse topic : data.responses()) {
            for (PartitionProduceResponse partition : topic.partitionResponses()) {
                if (partition.errorCode() != Errors.NONE.code()) {
                    return Errors.forCode(partition.errorCode());
                }
            }
        }
        return null;
    }

    private static void countDown(
            KafkaCall call, ProduceResponseData produceResponse, AtomicInteger pending) {
        if (pending.decrementAndGet() == 0) {
            call.respond(produceResponse);
        }
    }

    private static void applyOutcome(
            Result<AppendedBatch> outcome, short version, PartitionProduceResponse response) {
        switch (outcome) {
            case Result.Applied(var batch) ->
                    response.setBaseOffset(batch.baseOffset())
                            .setLogStartOffset(batch.startOffset());
            case Rejected(var reason, String message) ->
                    setError(error(AppendError.of(reason), version), message, response);
            case Result.Unknown(String message) ->
                    // The producer retries. An idempotent producer's records are not duplicated.
                    setError(Errors.NOT_ENOUGH_REPLICAS_AFTER_APPEND, message, response);
        }
    }

    private static void setError(
            Errors error, @Nullable String message, PartitionProduceResponse response) {
        response.setErrorCode(error.code()).setErrorMessage(message);
    }

    private static Errors error(AppendError reason, short version) {
        return switch (reason) {
            // The topic has the partition, so its leader has yet to open it or has just deleted it.
            case NO_PARTITION, NOT_LEADER -> Errors.NOT_LEADER_OR_FOLLOWER;
            case CORRUPT -> Errors.CORRUPT_MESSAGE;
            case INVALID -> Errors.INVALID_RECORD;
            case INVALID_TIMESTAMP -> Errors.INVALID_TIMESTAMP;
            case TOO_LARGE -> Errors.MESSAGE_TOO_LARGE;
            case SEQUENCE_GAP -> Errors.OUT_OF_ORDER_SEQUENCE_NUMBER;
            case PRODUCER_FENCED -> Errors.INVALID_PRODUCER_EPOCH;
            case NO_TRANSACTION ->
                    version >= FIRST_VERSION_WITH_ABORTABLE
                            ? Errors.TRANSACTION_ABORTABLE
                            : Errors.INVALID_TXN_STATE;
            case OUTSIDE_TRANSACTION -> Errors.INVALID_TXN_STATE;
            case UNKNOWN_PRODUCER -> Errors.INVALID_PRODUCER_ID_MAPPING;
            case CONCURRENT_TRANSACTION ->
                    version >= FIRST_VERSION_WITH_IMPLICIT_ADD
                            ? Errors.CONCURRENT_TRANSACTIONS
                            : Errors.NOT_ENOUGH_REPLICAS;
            case BUSY, DISK_FULL, NOT_FIRST_BATCH -> Errors.NOT_ENOUGH_REPLICAS;
            case TOO_MANY_PRODUCERS -> Errors.POLICY_VIOLATION;
        };
    }
}
