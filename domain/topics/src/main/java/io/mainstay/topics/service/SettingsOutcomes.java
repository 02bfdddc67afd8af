package io.mainstay.topics.service;

import io.mainstay.kernel.runtime.Result;
import io.mainstay.topics.api.SettingsOutcome;

/// Converts the result of a write to a state machine whose reply is an error message, or empty.
final class SettingsOutcomes {

    private SettingsOutcomes() {}

    static SettingsOutcome of(Result<String> result) {
        return result.map(
                        error ->
                                error.isEmpty()
                                        ? SettingsOutcome.DONE
                                        : new SettingsOutcome.Invalid(error))
                .orElse(SettingsOutcome.Unavailable::new, SettingsOutcome.Unknown::new);
    }
}
