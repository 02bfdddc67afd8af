package io.mainstay.head.kafka;

import io.mainstay.log.api.AclStore;
import io.mainstay.log.api.TopicStore;
import io.mainstay.platform.Clock;

import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.protocol.Errors;

/// Records go out, to clients that name all their partitions each time and to those that name [what changes][FetchSession].
record FetchCall(TopicStore logs, Topics topics, AnswersUnderWay answers, AclStore acls, Clock clock) {

    void fetch(Call call) {
        FetchRequestData asked = call.data(FetchRequestData.class);
        Caller caller = call.caller();
        FetchSession session = caller.fetchSession();
        // What a client may read is asked of the partitions that its request names.
        boolean mayLast = acls.current().isEmpty();
        if (asked.sessionEpoch() <= FetchSession.OPENS) {
            boolean opens = asked.sessionEpoch() == FetchSession.OPENS && mayLast;
            session = new FetchSession(opens ? caller.nextFetchSession() : 0, clock.nanoTime());
            caller.fetchSession(opens ? session : null);
        } else if (session == null || session.id() != asked.sessionId() || !mayLast) {
            refuse(call, Errors.FETCH_SESSION_ID_NOT_FOUND);
            return;
        } else if (!session.takes(asked.sessionEpoch())) {
            refuse(call, Errors.INVALID_FETCH_SESSION_EPOCH);
            return;
        }
        session.change(asked);
        new Fetch(this, call, asked, session).begin();
    }

    /// The client names all its partitions then.
    private static void refuse(Call call, Errors error) {
        call.answer(new FetchResponseData().setErrorCode(error.code()));
    }
}
