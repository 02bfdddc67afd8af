package io.mainstay.messaging.api;

import io.mainstay.common.Result;

import org.jspecify.annotations.Nullable;

/// The value of an applied [TopologyChange]: the topology is now in the requested state.
///
/// A rejection has a [MessagingError], and a message in RabbitMQ's wording without the reply code's
/// name as a prefix. Every change is safe to retry after an unknown result.
///
/// @param queue the declared queue, or `null` for other changes
/// @param changed false if the topology was already in that state
public record TopologyUpdate(@Nullable QueueView queue, boolean changed) {
    public static final Result.Applied<TopologyUpdate> CHANGED =
            new Result.Applied<>(new TopologyUpdate(null, true));
    public static final Result.Applied<TopologyUpdate> UNCHANGED =
            new Result.Applied<>(new TopologyUpdate(null, false));

    /// The condition of [Topology#changeIf] does not hold.
    public static final Result.Rejected<TopologyUpdate> CONDITION_FAILED =
            new Result.Rejected<>(
                    MessagingError.PRECONDITION_FAILED,
                    "the condition of the change does not hold");
}
