package io.mainstay.head.http.traffic;

import org.jspecify.annotations.Nullable;

import java.util.List;

/// An edge of the service map, in the direction of its requests or messages.
///
/// @param total absent, like the rates, if traffic on this edge is not counted
record MapEdgeJson(
        String from,
        String to,
        Kind kind,
        List<Match> matchedBy,
        @Nullable Long total,
        @Nullable Double rate,
        @Nullable Double errorRate,
        @Nullable Long lag) {

    enum Kind {
        REQUEST,
        WRITE,
        READ,
        TRANSACTION,
        BINDING,
        DEAD_LETTER
    }

    /// The evidence by which a client or an address was taken for a service.
    enum Match {
        NAME,
        USER,
        ADDRESS
    }
}
