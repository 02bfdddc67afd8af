package io.mainstay.head.http.transactions;

import io.mainstay.transactions.api.CallHistory;

import org.jspecify.annotations.Nullable;

import java.util.List;

/// The payloads and errors of a transaction's calls.
///
/// @param payloads absent if the caller may not read them
record CallHistoryJson(@Nullable List<BranchPayloadJson> payloads, List<CallAttemptJson> attempts) {

    static CallHistoryJson of(CallHistory history, boolean withPayloads) {
        return new CallHistoryJson(
                withPayloads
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
                                                each.problem()))
                        .toList());
    }
}
