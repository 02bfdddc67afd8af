package io.mainstay.head.kafka;

import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.InitProducerIdResponseData;
import org.apache.kafka.common.protocol.Errors;

import java.util.random.RandomGenerator;

/// Handles InitProducerId. An idempotent producer gets a random 62-bit id, so collisions are
/// negligible and no raft write is needed. A transactional producer gets its id from the
/// transaction coordinator.
record InitProducerIdCall(RandomGenerator random, KafkaTransactionCalls transactions) {

    void initProducerId(KafkaCall call) {
        InitProducerIdRequestData request = call.data(InitProducerIdRequestData.class);
        if ((request.producerId() == -1) != (request.producerEpoch() == -1)) {
            call.reject(Errors.INVALID_REQUEST.exception());
            return;
        }
        if (request.transactionalId() != null) {
            transactions.initProducerId(call);
            return;
        }
        call.respond(
                new InitProducerIdResponseData()
                        .setProducerId(nextId())
                        .setProducerEpoch((short) 0));
    }

    private synchronized long nextId() {
        return random.nextLong() >>> 2;
    }
}
