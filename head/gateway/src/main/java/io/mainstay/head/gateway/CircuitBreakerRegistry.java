package io.mainstay.head.gateway;

import io.mainstay.gateway.api.BreakerState;
import io.mainstay.gateway.filter.CircuitBreakerFilter;
import io.mainstay.platform.Clock;

import java.util.BitSet;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/// Holds this node's circuit breakers by namespace and name. Thread-safe.
///
/// ```
/// CLOSED ──too many failures──► OPEN ──wait elapsed──► HALF_OPEN ──trials succeed──► CLOSED
///                                 ▲─────too many trials fail────────┘
/// ```
final class CircuitBreakerRegistry {

    private record Key(String namespace, String name) {
        static Key of(CircuitBreakerFilter filter) {
            return new Key(filter.namespace(), filter.name());
        }
    }

    private final Clock clock;
    private final Map<Key, CircuitBreaker> breakers = new ConcurrentHashMap<>();

    CircuitBreakerRegistry(Clock clock) {
        this.clock = clock;
    }

    CircuitBreaker breakerFor(CircuitBreakerFilter filter) {
        CircuitBreaker existing = breakers.get(Key.of(filter));
        return existing != null && existing.filter.hasSameThresholds(filter)
                ? existing
                : breakers.compute(
                        Key.of(filter),
                        (_, old) ->
                                old != null && old.filter.hasSameThresholds(filter)
                                        ? old
                                        : new CircuitBreaker(filter, clock));
    }

    BreakerState stateOf(CircuitBreakerFilter filter) {
        CircuitBreaker breaker = breakers.get(Key.of(filter));
        return breaker == null || !breaker.filter.hasSameThresholds(filter)
                ? BreakerState.CLOSED
                : breaker.state();
    }

    private enum State {
        CLOSED,
        OPEN,
        HALF_OPEN
    }

    /// One named circuit breaker: a sliding window of recent calls and the resulting state.
    static final class CircuitBreaker {

        private final CircuitBreakerFilter filter;
        private final Clock clock;
        private final BitSet failed;
        private State state = State.CLOSED;
        private int calls;
        private int nextSlot;
        private int trials;
        private long openUntilNanos;

        CircuitBreaker(CircuitBreakerFilter filter, Clock clock) {
            this.filter = filter;
            this.clock = clock;
            this.failed = new BitSet(filter.windowSize());
        }

        /// Returns whether a call is permitted. The caller must report the result of a permitted
        /// call to [#recordResult].
        synchronized boolean tryAcquire() {
            if (state == State.OPEN && openUntilNanos - clock.nanoTime() <= 0) {
                transitionTo(State.HALF_OPEN);
            }
            return switch (state) {
                case CLOSED -> true;
                case OPEN -> false;
                case HALF_OPEN -> trials++ < filter.halfOpenCalls();
            };
        }

        synchronized void recordResult(boolean success) {
            if (state == State.OPEN) {
                return;
            }
            int window = state == State.HALF_OPEN ? filter.halfOpenCalls() : filter.windowSize();
            failed.set(nextSlot, !success);
            nextSlot = (nextSlot + 1) % window;
            calls = Math.min(calls + 1, window);
            int minCalls = state == State.HALF_OPEN ? filter.halfOpenCalls() : filter.minCalls();
            if (calls >= minCalls) {
                boolean thresholdReached =
                        failed.cardinality() * 100.0 / calls >= filter.failurePercent();
                if (thresholdReached) {
                    transitionTo(State.OPEN);
                    openUntilNanos = clock.nanoTime() + filter.openMs() * 1_000_000;
                } else if (state == State.HALF_OPEN) {
                    transitionTo(State.CLOSED);
                }
            }
        }

        /// Releases the permit of a call whose result is unknown because its client disconnected.
        synchronized void releasePermit() {
            if (state == State.HALF_OPEN && trials > 0) {
                trials--;
            }
        }

        private void transitionTo(State newState) {
            state = newState;
            failed.clear();
            calls = 0;
            nextSlot = 0;
            trials = 0;
        }

        /// Returns the state that the next call would find.
        synchronized BreakerState state() {
            return switch (state) {
                case CLOSED -> BreakerState.CLOSED;
                case HALF_OPEN -> BreakerState.HALF_OPEN;
                case OPEN ->
                        openUntilNanos - clock.nanoTime() > 0
                                ? BreakerState.OPEN
                                : BreakerState.HALF_OPEN;
            };
        }
    }
}
