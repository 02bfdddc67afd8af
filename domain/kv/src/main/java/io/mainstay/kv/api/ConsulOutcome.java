package io.mainstay.kv.api;

import java.util.List;

/// The result of a Consul transaction, which has no effect unless all of its steps succeed.
///
/// @param steps one for each operation
public record ConsulOutcome(List<Step> steps) {
    /// @param entries those that it has read or written; after a failure, the present entry if there is one
    public record Step(Status status, List<KvEntry> entries) {}

    public enum Status {
        OK,
        CONDITION_FAILED,
        INVALID_SESSION,
        LOCK_DELAYED
    }

    public boolean succeeded() {
        return steps.stream().allMatch(step -> step.status == Status.OK);
    }
}
