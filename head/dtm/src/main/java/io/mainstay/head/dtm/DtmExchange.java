package io.mainstay.head.dtm;

import io.mainstay.head.base.ClientPrincipal;
import io.mainstay.transactions.api.TransactionOutcome;

import java.util.Map;
import java.util.function.Consumer;

/// Who asks for something, in whichever protocol, and how that one is answered: once.
interface DtmExchange {

    /// dtm's word for how it went, for clients that do not look at the status.
    String RESULT = "dtm_result";

    ClientPrincipal principal();

    /// How branches are called whose addresses do not say it.
    BranchProtocol protocol();

    /// Brings an outcome to where this caller can be answered, from whatever thread it comes on.
    <T> Consumer<T> onLoop(Consumer<T> callback);

    void respond(Map<String, Object> value);

    /// @param status of HTTP
    /// @param result dtm's word; empty: none fits
    void respondWithError(int status, String result, String message);

    default void succeed() {
        respond(Map.of(RESULT, "SUCCESS"));
    }

    default void fail(String message) {
        respondWithError(409, "FAILURE", message);
    }

    default void ongoing(String message) {
        respondWithError(425, "ONGOING", message);
    }

    default void reject(InvalidDtmRequestException invalid) {
        respondWithError(400, "", String.valueOf(invalid.getMessage()));
    }

    /// Answers with what became of a change; `onDone` goes on if it happened.
    default void onOutcome(TransactionOutcome outcome, Consumer<TransactionOutcome.Done> onDone) {
        switch (outcome) {
            case TransactionOutcome.Done applied -> onDone.accept(applied);
            case TransactionOutcome.NotFound() -> fail("Transaction not found");
            case TransactionOutcome.Conflict(var _, String message) -> fail(message);
            case TransactionOutcome.Rejected(var reason, String message) ->
                    respondWithError(reason == TransactionOutcome.Reason.INVALID ? 400 : 503, "", message);
            case TransactionOutcome.Unknown(String message) ->
                    respondWithError(503, "", "The outcome is unknown; retry the request: " + message);
        }
    }
}
