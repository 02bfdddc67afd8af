package io.mainstay.topics.coordinator;

import io.mainstay.platform.Clock;

import org.apache.kafka.common.utils.Time;

/// Adapts the node's clock to Kafka's [Time] interface.
record PlatformTime(Clock clock) implements Time {

    @Override
    public long milliseconds() {
        return clock.wallMs();
    }

    @Override
    public long nanoseconds() {
        return clock.nanoTime();
    }

    @Override
    public void sleep(long ms) {
        throw new UnsupportedOperationException("The group coordinator must not sleep");
    }
}
