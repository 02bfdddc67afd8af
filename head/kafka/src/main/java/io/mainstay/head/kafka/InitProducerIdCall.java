package io.mainstay.head.kafka;

import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.InitProducerIdResponseData;
import org.apache.kafka.common.protocol.Errors;

import java.util.random.RandomGenerator;

/// Gives an id to a producer that numbers its records; one with transactions gets it from where they are remembered. Ids are drawn from 62 bits, so two alike are not to be expected, and none has to go through the log.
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
