package io.mainstay.head.http.access;

import io.mainstay.common.Result;
import io.mainstay.head.http.router.AdminRequest;

import java.util.function.Consumer;
import java.util.function.LongFunction;

/// Maps the outcomes of user and access changes to HTTP responses.
final class UserChangeResponses {

    private UserChangeResponses() {}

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
