package io.mainstay.topics.service;

import io.mainstay.common.Result;

/// Converts the result of a write to a state machine whose reply is an error message, or empty.
final class SettingsOutcomes {

    private SettingsOutcomes() {}

    static Result<Result.Empty> of(Result<String> result) {
        return result.flatMap(
                error ->
                        error.isEmpty()
                                ? Result.DONE
                                : new Result.Rejected<>(Result.Kind.INVALID, error));
    }
}
