package io.mainstay.head.gateway;

import io.mainstay.head.gateway.upstream.UpstreamFailure;
import io.mainstay.platform.Clock;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/// Logs the address and the details that an error response omits, at most once in 10 s for each cause. Thread-safe.
final class UpstreamFailureLog {

    private static final Logger LOG = LoggerFactory.getLogger(UpstreamFailureLog.class);
    private static final long INTERVAL_NANOS = Duration.ofSeconds(10).toNanos();

    private final Clock clock;
    private final Map<UpstreamFailure.Cause, Long> loggedNanos = new ConcurrentHashMap<>();

    UpstreamFailureLog(Clock clock) {
        this.clock = clock;
    }

    void log(RouteContext context, UpstreamFailure failure) {
        long now = clock.nanoTime();
        Long last = loggedNanos.get(failure.cause());
        if (last == null || now - last >= INTERVAL_NANOS) {
            loggedNanos.put(failure.cause(), now);
            LOG.info(
                    "Request on route '{}' failed: {} {}{}",
                    context.route().id(),
                    context.describeTarget(),
                    failure.message(),
                    failure.detail().isEmpty() ? "" : ": " + failure.detail());
        }
    }
}
