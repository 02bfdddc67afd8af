package io.mainstay.head.eureka;

import io.mainstay.platform.Clock;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.regex.Pattern;

/// Selects the requests that an isolated node fails, so that their clients try the next address. A Eureka
/// client stays with a server until a request fails, and the majority would evict its instance meanwhile.
///
/// Only heartbeats and deltas fail, each for two seconds in a minute. A single failure is not enough,
/// because the first retry goes to the client's first address, which may be this node. A client that
/// reaches no other node loses nothing by that, and one that is starting is served. Thread-safe.
final class EurekaFailoverPrompter {

    private static final long STAY_NANOS = Duration.ofMinutes(1).toNanos();
    private static final long PROMPT_NANOS = Duration.ofSeconds(2).toNanos();
    private static final Pattern HEARTBEAT = Pattern.compile("/apps/[^/]+/[^/]+$");
    private static final int MAX_PROMPTS = 100_000;

    private final Clock clock;
    private final BooleanSupplier isIsolated;

    /// The time of each request's first failure since `clearedAt`, by hash. Guarded by `this`.
    private Map<Integer, Long> prompted = new HashMap<>();

    private long clearedAt;

    EurekaFailoverPrompter(Clock clock, BooleanSupplier isIsolated) {
        this.clock = clock;
        this.isIsolated = isIsolated;
        this.clearedAt = clock.nanoTime();
    }

    boolean fails(HttpServerRequest request) {
        return isIsolated.getAsBoolean()
                && isPeriodic(request)
                && isPrompting(Objects.hash(request.remoteAddress().hostAddress(), request.path()));
    }

    private static boolean isPeriodic(HttpServerRequest request) {
        return request.method() == HttpMethod.PUT
                ? HEARTBEAT.matcher(String.valueOf(request.path())).find()
                : request.method() == HttpMethod.GET
                        && String.valueOf(request.path()).endsWith("/apps/delta");
    }

    synchronized boolean isPrompting(int request) {
        long now = clock.nanoTime();
        if (now - clearedAt >= STAY_NANOS) {
            clearedAt = now;
            prompted = new HashMap<>();
        }
        return prompted.size() < MAX_PROMPTS
                && now - prompted.computeIfAbsent(request, _ -> now) < PROMPT_NANOS;
    }
}
