package io.mainstay.head.kafka;

import io.mainstay.common.Result;

import org.apache.kafka.common.protocol.Errors;

/// Maps the outcome of a change to ACLs, quotas or group settings to Kafka's error.
final class SettingsErrors {

    private SettingsErrors() {}

    /// @param invalid the request's error for a change that can never succeed
    static Errors of(Result<Result.Empty> outcome, Errors invalid) {
        return switch (outcome) {
            case Result.Applied<Result.Empty> _ -> Errors.NONE;
            case Result.Rejected<Result.Empty> rejected ->
                    rejected.isRetriable() ? Errors.COORDINATOR_NOT_AVAILABLE : invalid;
            case Result.Unknown<Result.Empty> _ -> Errors.REQUEST_TIMED_OUT;
        };
    }
}
