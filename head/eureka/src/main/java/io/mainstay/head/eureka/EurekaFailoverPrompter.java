package io.mainstay.head.eureka;

import io.mainstay.platform.Clock;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;

import java.time.Duration;
import java.util.HashSet;
import java.util.Objects;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.regex.Pattern;

/// Selects the requests that an isolated node fails, so that their clients try the next address. A Eureka
/// client stays with a server until a request fails, and the majority would evict its instance meanwhile.
///
/// Only heartbeats and deltas fail, each once a minute. A client that reaches no other node loses nothing by
/// that, and one that is starting is served. Thread-safe.
final class EurekaFailoverPrompter {

    private static final long STAY_NANOS = Duration.ofMinutes(1).toNanos();
    private static final Pattern HEARTBEAT = Pattern.compile("/apps/[^/]+/[^/]+$");
    private static final int MAX_PROMPTS = 100_000;

    private final Clock clock;
    private final BooleanSupplier isIsolated;

    /// The hashes of the requests that have failed since `clearedAt`. Guarded by `this`.
    private Set<Integer> prompted = new HashSet<>();

    private long clearedAt;

    EurekaFailoverPrompter(Clock clock, BooleanSupplier isIsolated) {
        this.clock = clock;
        this.isIsolated = isIsolated;
        this.clearedAt = clock.nanoTime();
    }

    boolean fails(HttpServerRequest request) {
        return isIsolated.getAsBoolean()
                && isPeriodic(request)
                && isFirst(Objects.hash(request.remoteAddress().hostAddress(), request.path()));
    }

    private static boolean isPeriodic(HttpServerRequest request) {
        return request.method() == HttpMethod.PUT
                ? HEARTBEAT.matcher(String.valueOf(request.path())).find()
                : request.method() == HttpMethod.GET
                        && String.valueOf(request.path()).endsWith("/apps/delta");
    }

    private synchronized boolean isFirst(int request) {
        long now = clock.nanoTime();
        if (now - clearedAt >= STAY_NANOS) {
            clearedAt = now;
            prompted = new HashSet<>();
        }
        return prompted.size() < MAX_PROMPTS && prompted.add(request);
    }
}
