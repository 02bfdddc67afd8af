package io.mainstay.head.http.access;

import io.mainstay.access.api.AccessOutcome;
import io.mainstay.head.http.router.AdminAuditLog;
import io.mainstay.head.http.router.AdminRequest;

import java.util.function.Consumer;
import java.util.function.LongFunction;

/// Maps the outcomes of user and access changes to HTTP responses.
final class UserChangeResponses {

    private UserChangeResponses() {}

    static void respondExists(AdminRequest request, String message) {
        request.respondError(
                412, "exists", message, "the same request without If-None-Match, which updates it");
    }

    /// Returns a callback that writes the outcome to the audit log and, on success, responds with
    /// the body that `body` builds from the revision.
    static Consumer<AccessOutcome> responder(
            AdminRequest request, String description, int status, LongFunction<Record> body) {
        Consumer<AccessOutcome> response =
                request.onLoop(outcome -> respond(request, outcome, status, body));
        return outcome -> {
            AdminAuditLog.log(request.principal(), description, outcome);
            response.accept(outcome);
        };
    }

    private static void respond(
            AdminRequest request, AccessOutcome outcome, int status, LongFunction<Record> body) {
        switch (outcome) {
            case AccessOutcome.Done(long revision) -> request.respond(status, body.apply(revision));
            case AccessOutcome.NotFound notFound ->
                    request.respondError(404, "no-user", "user, token or access key not found", "");
            case AccessOutcome.Rejected rejected ->
                    request.respondError(
                            switch (rejected.reason()) {
                                case INVALID -> 400;
                                case LAST_ADMIN, IN_USE -> 409;
                                case LIMIT -> 413;
                                case UNAVAILABLE -> 503;
                            },
                            rejected.reason().name(),
                            rejected.message(),
                            "");
            case AccessOutcome.Unknown unknown ->
                    request.respondError(
                            503, "UNKNOWN", unknown.message(), "a retry of the same request");
        }
    }
}
