package io.mainstay.gateway.api;

import java.util.List;

/// The result of a route change.
public sealed interface GatewayOutcome {

    /// The change is durable, and this node routes requests by it.
    ///
    /// @param version the new current version
    /// @param added the ids of the added routes; `changed` and `removed` hold route ids too
    record Done(PlanVersion version, List<String> added, List<String> changed, List<String> removed)
            implements GatewayOutcome {}

    /// The change was rejected, and nothing was changed.
    ///
    /// @param reason the machine-readable error code
    /// @param messages one error message per problem
    record Rejected(Reason reason, List<String> messages) implements GatewayOutcome {

        public static Rejected of(Reason reason, String message) {
            return new Rejected(reason, List.of(message));
        }
    }

    /// The change may or may not have been applied. Read the routes to find out.
    record Unknown(String message) implements GatewayOutcome {}

    /// The reason for a rejection.
    enum Reason {
        /// The submitted routes are invalid.
        INVALID,
        /// The route or version does not exist.
        NOT_FOUND,
        /// The change exceeds a limit.
        LIMIT,
        /// The routes were changed concurrently.
        CONFLICT,
        /// The raft log is not accepting writes at the moment.
        UNAVAILABLE
    }
}
