package io.mainstay.messaging.api;

import io.mainstay.common.NumberedEnum;

import org.jspecify.annotations.Nullable;

/// The outcome of a [TopologyChange].
public sealed interface TopologyOutcome {

    /// The topology is now in the requested state.
    ///
    /// @param queue the declared queue, or `null` for other changes
    /// @param changed false if the topology was already in that state
    record Done(@Nullable QueueView queue, boolean changed) implements TopologyOutcome {
        public static final Done CHANGED = new Done(null, true);
        public static final Done UNCHANGED = new Done(null, false);
    }

    /// The change was rejected and had no effect.
    ///
    /// @param message the error text for the client in RabbitMQ's wording, without the reply code's
    ///     name as a prefix
    record Rejected(Reason reason, String message) implements TopologyOutcome {

        /// The condition of [Topology#changeIf] does not hold.
        public static final Rejected CONDITION_FAILED =
                new Rejected(
                        Reason.PRECONDITION_FAILED, "the condition of the change does not hold");
    }

    /// The change may or may not have been applied, because leadership was lost. Every change is
    /// safe to retry.
    record Unknown(String message) implements TopologyOutcome {}

    enum Reason implements NumberedEnum {
        /// The named resource does not exist (AMQP 404).
        NOT_FOUND(0),
        /// The resource exists with different properties or is in use, or an argument is invalid
        /// (AMQP 406).
        PRECONDITION_FAILED(1),
        /// The name is reserved, or the operation is never permitted (AMQP 403).
        ACCESS_REFUSED(2),
        /// The queue is exclusive to another connection (AMQP 405).
        RESOURCE_LOCKED(3),
        /// An unknown exchange type or a similar error (AMQP 503, which closes the connection).
        COMMAND_INVALID(4),
        /// The queue exists, but its raft group is fenced or has no leader (AMQP 404, which
        /// RabbitMQ returns for a queue whose node is down).
        INACCESSIBLE(5),
        /// A limit is reached or writes are currently impossible; the client should retry (AMQP 506
        /// or 541).
        UNAVAILABLE(6);

        private final int number;

        Reason(int number) {
            this.number = number;
        }

        @Override
        public int number() {
            return number;
        }
    }
}
