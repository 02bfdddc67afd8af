package io.mainstay.head.kafka;

import io.mainstay.log.api.ProducerTransactions;
import io.mainstay.log.coordinator.ConsumerGroupCoordinator;

import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.FindCoordinatorResponseData;
import org.apache.kafka.common.message.FindCoordinatorResponseData.Coordinator;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.FindCoordinatorRequest.CoordinatorType;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionException;

/// Who coordinates consumer groups and transactions, and everything that members of groups and tools ask.
record GroupCalls(ConsumerGroupCoordinator groups, ProducerTransactions transactions, Brokers brokers) {

    private static final int SINCE_SEVERAL = 4;

    void find(Call call) {
        FindCoordinatorRequestData asked = call.data(FindCoordinatorRequestData.class);
        boolean ofGroup = asked.keyType() == CoordinatorType.GROUP.id();
        if (!ofGroup && asked.keyType() != CoordinatorType.TRANSACTION.id()) {
            call.refuse(Errors.INVALID_REQUEST.exception());
            return;
        }
        (ofGroup ? groups.ensureTopic() : transactions.ensureTopic())
                .thenAccept(
                        ready -> {
                            if (call.version() < SINCE_SEVERAL) {
                                call.answer(one(coordinator(call, asked.key(), ofGroup, ready)));
                                return;
                            }
                            List<Coordinator> all = new ArrayList<>();
                            for (String key : asked.coordinatorKeys()) {
                                all.add(coordinator(call, key, ofGroup, ready));
                            }
                            call.answer(new FindCoordinatorResponseData().setCoordinators(all));
                        });
    }

    /// As versions that ask for one have it.
    private static FindCoordinatorResponseData one(Coordinator found) {
        return new FindCoordinatorResponseData()
                .setErrorCode(found.errorCode())
                .setNodeId(found.nodeId())
                .setHost(found.host())
                .setPort(found.port());
    }

    private Coordinator coordinator(Call call, String key, boolean ofGroup, boolean ready) {
        int node = !ready ? -1 : ofGroup ? groups.coordinator(key) : transactions.coordinator(key);
        Advertised at = node < 0 ? null : brokers.of(node, call);
        return at == null
                ? new Coordinator()
                        .setKey(key)
                        .setErrorCode(Errors.COORDINATOR_NOT_AVAILABLE.code())
                        .setNodeId(-1)
                        .setHost("")
                        .setPort(-1)
                : new Coordinator()
                        .setKey(key)
                        .setNodeId(node)
                        .setHost(at.host())
                        .setPort(at.port());
    }

    /// Everything else.
    void ask(Call call) {
        groups.handle(call.context(), call.request(), call.version())
                .whenComplete(
                        (answer, failed) -> {
                            if (failed == null) {
                                call.answer(answer);
                            } else {
                                call.refuse(
                                        failed instanceof CompletionException wrapped
                                                        && wrapped.getCause() != null
                                                ? wrapped.getCause()
                                                : failed);
                            }
                        });
    }
}
