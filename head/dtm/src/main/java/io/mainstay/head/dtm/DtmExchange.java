package io.mainstay.head.dtm;

import io.mainstay.access.api.Principal;
import io.mainstay.common.Result;
import io.mainstay.head.base.traffic.ClientTraffic;
import io.mainstay.transactions.api.GlobalTransactionCoordinator;

import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/// One request from a dtm client, in any protocol: identifies the client and sends exactly one
/// response.
interface DtmExchange {

    /// The field with dtm's result keyword, for clients that ignore the status code.
    String RESULT = "dtm_result";

    Principal principal();

    ClientTraffic traffic();

    /// Returns the namespace of the request, which is the home of its user.
    default String namespace() {
        return principal().home();
    }

    /// Returns the protocol for branches whose addresses do not specify one.
    BranchProtocol protocol();

    /// Wraps a callback so that it runs on this request's event loop, whichever thread invokes it.
    <T> Consumer<T> onLoop(Consumer<T> callback);

    void respond(Map<String, Object> value);

    /// @param status the HTTP status
    /// @param result dtm's result keyword; empty if none applies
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

    /// Responds to a failure, or calls `onApplied`.
    default <T> void onResult(Result<T> result, Consumer<T> onApplied) {
        switch (result) {
            case Result.Applied(T value) -> onApplied.accept(value);
            case Result.Rejected(var reason, String message) -> {
                switch (reason.kind()) {
                    case NOT_FOUND, CONFLICT -> fail(message);
                    case INVALID -> respondWithError(400, "", message);
                    case LIMIT, UNAVAILABLE -> respondWithError(503, "", message);
                }
            }
            case Result.Unknown(String message) ->
                    respondWithError(
                            503, "", "The outcome is unknown; retry the request: " + message);
        }
    }

    /// Calls `onRead` on this request's event loop, or responds with an error if the read fails.
    default <T> void whenRead(CompletableFuture<T> read, Consumer<T> onRead) {
        Consumer<Runnable> loop = onLoop(Runnable::run);
        // The future would swallow an exception of `onRead`, and the call would never end.
        var _ =
                read.whenComplete(
                        (value, failure) ->
                                loop.accept(
                                        () -> {
                                            if (failure == null) {
                                                onRead.accept(value);
                                            } else {
                                                respondWithError(
                                                        503,
                                                        "",
                                                        GlobalTransactionCoordinator.messageOf(
                                                                failure));
                                            }
                                        }));
    }
}
