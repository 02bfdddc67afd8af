package io.mainstay.server.health;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;

/// Tests how [ClusterStatusCollector#awaitResponse] waits for a node.
class ResponseRetryTest {

    private static final Duration DEADLINE = Duration.ofMinutes(1);

    private final AtomicInteger requests = new AtomicInteger();

    private CompletableFuture<Void> awaitResponse(int failures, Duration timeout) {
        return ClusterStatusCollector.retryUntilSuccess(
                () ->
                        requests.incrementAndGet() <= failures
                                ? CompletableFuture.failedFuture(new IOException("link closed"))
                                : CompletableFuture.completedFuture("report"),
                timeout,
                Runnable::run);
    }

    @Test
    void retriesUntilTheNodeResponds() {
        assertThat(awaitResponse(3, DEADLINE.multipliedBy(2))).succeedsWithin(DEADLINE);
        assertThat(requests).hasValue(4);
    }

    @Test
    void completesWithoutAResponseAfterTheTimeout() {
        assertThat(awaitResponse(Integer.MAX_VALUE, Duration.ofMillis(1))).succeedsWithin(DEADLINE);
    }
}
