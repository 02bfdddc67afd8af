package io.mainstay.gateway.api;

import java.util.List;

/// What became of a change of the routes.
public sealed interface GatewayOutcome {

    /// It is durable, and this node's requests go by it.
    ///
    /// @param version the present one
    /// @param added ids of routes; `changed` and `removed` likewise
    record Done(PlanVersion version, List<String> added, List<String> changed, List<String> removed)
            implements GatewayOutcome {}

    /// Nothing was changed.
    ///
    /// @param reason for programs
    /// @param messages one for each thing that is wrong
    record Rejected(Reason reason, List<String> messages) implements GatewayOutcome {

        public static Rejected of(Reason reason, String message) {
            return new Rejected(reason, List.of(message));
        }
    }

    /// It may or may not have happened: look.
    record Unknown(String message) implements GatewayOutcome {}

    /// Why something was refused.
    enum Reason {
        /// What was sent cannot be used.
        INVALID,
        /// There is no such route or version.
        NOT_FOUND,
        /// More than there may be.
        LIMIT,
        /// Somebody else changed the routes meanwhile.
        CONFLICT,
        /// The log takes no changes now.
        UNAVAILABLE
    }
}
