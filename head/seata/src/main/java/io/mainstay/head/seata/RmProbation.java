package io.mainstay.head.seata;

import io.mainstay.platform.Clock;

import java.time.Duration;
import java.util.function.BooleanSupplier;

/// Withholds phase two from a resource manager (RM) whose namespace is only inferred.
///
/// An RM sends no token. If it connects before its own transaction manager (TM), it can be taken for
/// the RM of another namespace's application with the same [TmRmPairing.Identity]. That shows as
/// soon as its TM connects. So the probation ends when that TM would have connected, or when the RM
/// has joined a transaction of the namespace. Thread-safe.
final class RmProbation {

    /// Clients connect every 10 s to the nodes that they lack.
    private static final Duration PERIOD = Duration.ofSeconds(15);

    /// A client before 1.5 first connects its TM a minute after its start.
    private static final Duration OLD_CLIENT_PERIOD = Duration.ofSeconds(75);

    private final Clock clock;
    private final BooleanSupplier hasSeveralNamespaces;
    private volatile long endNanos;
    private volatile boolean isActive;

    RmProbation(Clock clock, BooleanSupplier hasSeveralNamespaces) {
        this.clock = clock;
        this.hasSeveralNamespaces = hasSeveralNamespaces;
    }

    /// @param version that of the client's library
    void start(String version) {
        endNanos =
                clock.nanoTime()
                        + (version.matches("(0\\.|1\\.[0-4]\\b).*") ? OLD_CLIENT_PERIOD : PERIOD)
                                .toNanos();
        isActive = hasSeveralNamespaces.getAsBoolean();
    }

    void end() {
        isActive = false;
    }

    boolean isActive() {
        return isActive && clock.nanoTime() - endNanos < 0;
    }
}
