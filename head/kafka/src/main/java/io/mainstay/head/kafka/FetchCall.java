package io.mainstay.head.kafka;

import io.mainstay.platform.Clock;
import io.mainstay.topics.api.AclStore;
import io.mainstay.topics.api.TopicStore;

import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.protocol.Errors;

/// Handles Fetch, both full requests and incremental ones that use a [FetchSession].
record FetchCall(
        TopicStore logs,
        TopicResolver topics,
        ResponseMemory responseMemory,
        AclStore acls,
        Clock clock) {

    void fetch(KafkaCall call) {
        FetchRequestData request = call.data(FetchRequestData.class);
        KafkaClientState caller = call.caller();
        FetchSession session = caller.fetchSession();
        // ACLs are checked only for the partitions that a request names, so ACLs rule out sessions.
        boolean sessionsAllowed = acls.current().isEmpty();
        if (request.sessionEpoch() <= FetchSession.INITIAL_EPOCH) {
            boolean opensSession =
                    request.sessionEpoch() == FetchSession.INITIAL_EPOCH && sessionsAllowed;
            session =
                    new FetchSession(
                            opensSession ? caller.nextFetchSessionId() : 0, clock.nanoTime());
            caller.fetchSession(opensSession ? session : null);
        } else if (session == null || session.id() != request.sessionId() || !sessionsAllowed) {
            rejectSession(call, Errors.FETCH_SESSION_ID_NOT_FOUND);
            return;
        } else if (!session.acceptEpoch(request.sessionEpoch())) {
            rejectSession(call, Errors.INVALID_FETCH_SESSION_EPOCH);
            return;
        }
        session.update(request);
        new FetchOperation(this, call, request, session).start();
    }

    /// Responds with a session error, after which the client sends a full request.
    private static void rejectSession(KafkaCall call, Errors error) {
        call.respond(new FetchResponseData().setErrorCode(error.code()));
    }
}
