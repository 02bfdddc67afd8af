package io.mainstay.head.kafka;

import io.mainstay.topics.api.SettingsOutcome;

import org.apache.kafka.common.protocol.Errors;

/// Maps the outcome of a change to ACLs, quotas or group settings to Kafka's error.
final class SettingsErrors {

    private SettingsErrors() {}

    /// @param invalid the request's error for a change that can never succeed
    static Errors of(SettingsOutcome outcome, Errors invalid) {
        return switch (outcome) {
            case SettingsOutcome.Done _ -> Errors.NONE;
            case SettingsOutcome.Invalid _ -> invalid;
            case SettingsOutcome.Unavailable _ -> Errors.COORDINATOR_NOT_AVAILABLE;
            case SettingsOutcome.Unknown _ -> Errors.REQUEST_TIMED_OUT;
        };
    }
}
