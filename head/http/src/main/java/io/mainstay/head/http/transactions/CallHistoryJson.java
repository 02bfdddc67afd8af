package io.mainstay.head.http.transactions;

import io.mainstay.access.api.SecretRedactor;
import io.mainstay.transactions.api.CallHistory;

import org.jspecify.annotations.Nullable;

import java.util.List;

/// The payloads and errors of a transaction's calls.
///
/// @param payloads absent if the caller may not read them
record CallHistoryJson(@Nullable List<BranchPayloadJson> payloads, List<CallAttemptJson> attempts) {

    static CallHistoryJson of(CallHistory history, SecretRedactor redactor) {
        return new CallHistoryJson(
                redactor != SecretRedactor.SECRETS
                                && history.branches().stream()
                                        .allMatch(
                                                branch ->
                                                        redactor.showsPayload(
                                                                branch.forward().target()))
                        ? history.branches().stream().map(BranchPayloadJson::of).toList()
                        : null,
                history.attempts().stream()
                        .map(
                                each ->
                                        new CallAttemptJson(
                                                each.branch(),
                                                each.operation(),
                                                each.number(),
                                                each.atMs(),
                                                redactor.error(each.problem())))
                        .toList());
    }
}
