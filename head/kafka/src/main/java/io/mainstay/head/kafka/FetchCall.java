package io.mainstay.head.kafka;

import io.mainstay.common.memory.MemoryAccount;
import io.mainstay.common.memory.MemoryPool;
import io.mainstay.platform.Clock;
import io.mainstay.topics.api.TopicStore;

import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.protocol.Errors;

/// Handles Fetch, both full requests and incremental ones that use a [FetchSession].
record FetchCall(
        TopicStore logs,
        TopicResolver topics,
        ResponseMemory responseMemory,
        MemoryPool sessionMemory,
        Clock clock) {

    void fetch(KafkaCall call, KafkaPermissions permissions) {
        FetchRequestData request = call.data(FetchRequestData.class);
        KafkaClientState caller = call.caller();
        FetchSession session = caller.fetchSession();
        if (request.sessionEpoch() <= FetchSession.INITIAL_EPOCH) {
            caller.fetchSession(null);
            MemoryAccount memory = new MemoryAccount(sessionMemory);
            boolean opensSession =
                    request.sessionEpoch() == FetchSession.INITIAL_EPOCH
                            && memory.tryAdd(FetchSession.heapBytes(request));
            session =
                    new FetchSession(
                            opensSession ? caller.nextFetchSessionId() : 0,
                            clock.nanoTime(),
                            memory);
            caller.fetchSession(opensSession ? session : null);
        } else if (session == null || session.id() != request.sessionId()) {
            rejectSession(call, Errors.FETCH_SESSION_ID_NOT_FOUND);
            return;
        } else if (!session.acceptEpoch(request.sessionEpoch())) {
            rejectSession(call, Errors.INVALID_FETCH_SESSION_EPOCH);
            return;
        }
        session.update(request);
        if (!session.tryCharge()) {
            // As after an eviction in Kafka, the client continues with a full request.
            caller.fetchSession(null);
            rejectSession(call, Errors.FETCH_SESSION_ID_NOT_FOUND);
            return;
        }
        new FetchOperation(this, call, permissions, request, session).start();
    }

    /// Responds with a session error, after which the client sends a full request.
    private static void rejectSession(KafkaCall call, Errors error) {
        call.respond(new FetchResponseData().setErrorCode(error.code()));
    }
}
