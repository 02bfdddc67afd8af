package io.mainstay.head.kafka;

import io.mainstay.head.base.AdvertisedAddress;
import io.mainstay.topics.api.ProducerTransactions;
import io.mainstay.topics.coordinator.ConsumerGroupCoordinator;

import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.FindCoordinatorResponseData;
import org.apache.kafka.common.message.FindCoordinatorResponseData.Coordinator;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.FindCoordinatorRequest.CoordinatorType;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/// Handles FindCoordinator for groups and transactions, and forwards all group requests to the
/// group coordinator.
record GroupCalls(
        ConsumerGroupCoordinator groups,
        ProducerTransactions transactions,
        BrokerAddresses brokers) {

    private static final int FIRST_VERSION_WITH_BATCHING = 4;

    void findCoordinator(KafkaCall call) {
        FindCoordinatorRequestData request = call.data(FindCoordinatorRequestData.class);
        boolean isGroup = request.keyType() == CoordinatorType.GROUP.id();
        if (!isGroup && request.keyType() != CoordinatorType.TRANSACTION.id()) {
            call.reject(Errors.INVALID_REQUEST.exception());
            return;
        }
        (isGroup ? groups.ensureTopic() : transactions.ensureTopic())
                .thenAccept(
                        ready -> {
                            if (call.version() < FIRST_VERSION_WITH_BATCHING) {
                                call.respond(
                                        toSingleKeyResponse(
                                                coordinator(call, request.key(), isGroup, ready)));
                                return;
                            }
                            List<Coordinator> all = new ArrayList<>();
                            for (String key : request.coordinatorKeys()) {
                                all.add(coordinator(call, key, isGroup, ready));
                            }
                            call.respond(new FindCoordinatorResponseData().setCoordinators(all));
                        });
    }

    /// Converts the result for request versions that look up a single key.
    private static FindCoordinatorResponseData toSingleKeyResponse(Coordinator found) {
        return new FindCoordinatorResponseData()
                .setErrorCode(found.errorCode())
                .setNodeId(found.nodeId())
                .setHost(found.host())
                .setPort(found.port());
    }

    private Coordinator coordinator(KafkaCall call, String key, boolean isGroup, boolean ready) {
        int node = !ready ? -1 : isGroup ? groups.coordinator(key) : transactions.coordinator(key);
        AdvertisedAddress address = node < 0 ? null : brokers.addressOf(node, call);
        return address == null
                ? new Coordinator()
                        .setKey(key)
                        .setErrorCode(Errors.COORDINATOR_NOT_AVAILABLE.code())
                        .setNodeId(-1)
                        .setHost("")
                        .setPort(-1)
                : new Coordinator()
                        .setKey(key)
                        .setNodeId(node)
                        .setHost(address.host())
                        .setPort(address.port());
    }

    /// Handles every group request other than FindCoordinator.
    void forwardToCoordinator(KafkaCall call) {
        respond(call, groups.handle(call.context(), call.request(), call.version()));
    }

    /// A subscription by pattern matches only the topics that the member may describe.
    void consumerGroupHeartbeat(KafkaCall call, KafkaPermissions permissions) {
        respond(
                call,
                groups.handle(
                        call.context(),
                        call.request(),
                        call.version(),
                        permissions::mayDescribeTopic));
    }

    private static void respond(KafkaCall call, CompletableFuture<? extends ApiMessage> result) {
        result.whenComplete(
                (response, failure) -> {
                    if (failure == null) {
                        call.respond(response);
                    } else {
                        call.reject(
                                failure instanceof CompletionException wrapped
                                                && wrapped.getCause() != null
                                        ? wrapped.getCause()
                                        : failure);
                    }
                });
    }
}
