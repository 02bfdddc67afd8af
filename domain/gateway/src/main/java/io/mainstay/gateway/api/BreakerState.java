package io.mainstay.gateway.api;

import io.mainstay.common.NumberedEnum;

/// The state of a route's circuit breaker. A higher number is worse.
public enum BreakerState implements NumberedEnum {
    /// The route has no circuit breaker.
    NONE(0),
    CLOSED(1),
    HALF_OPEN(2),
    OPEN(3);

    private final int number;

    BreakerState(int number) {
        this.number = number;
    }

    @Override
    public int number() {
        return number;
    }
}
