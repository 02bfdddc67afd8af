package io.mainstay.head.http.access;

import io.mainstay.common.Result;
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
    static Consumer<Result<Long>> responder(
            AdminRequest request, String description, int status, LongFunction<Record> body) {
        return request.audited(
                description,
                result ->
                        request.respondTo(
                                result,
                                "no-user",
                                revision -> request.respond(status, body.apply(revision))));
    }
}
