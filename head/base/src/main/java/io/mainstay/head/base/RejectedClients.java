package io.mainstay.head.base;

import io.mainstay.platform.Clock;

import java.net.InetAddress;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;

/// Remembers the addresses from which clients of one listener have recently failed to log in. Thread-safe.
///
/// Some clients send credentials only after a rejection. So a rejection counts only if the same attempt
/// does not succeed soon after. Other successes change nothing, because applications share addresses.
public final class RejectedClients {
    /// Longer than the longest backoff of most clients.
    static final Duration MAX_AGE = Duration.ofMinutes(2);

    /// Fewer may be a typing error.
    static final int MIN_REJECTIONS = 3;

    private static final long CHALLENGE_NANOS = Duration.ofSeconds(2).toNanos();
    private static final int MAX_PENDING = 1_000;
    private static final int MAX_SOURCES = 200;

    /// @param id the port of a connection, or a hash of an HTTP request, whose retry may use another connection
    record Attempt(InetAddress address, int id) {}

    private record Rejection(boolean hadCredentials, long nanos) {}

    private final String listener;
    private final Clock clock;
    private final Map<Attempt, Rejection> pending = new ConcurrentHashMap<>();

    /// The times of the latest rejections that count, by the description of their source. Guarded by this object.
    private final Map<String, ArrayDeque<Long>> counted = new TreeMap<>();

    RejectedClients(String listener, Clock clock) {
        this.listener = listener;
        this.clock = clock;
    }

    void onRejected(Attempt attempt, boolean hadCredentials) {
        if (pending.size() < MAX_PENDING) {
            pending.putIfAbsent(attempt, new Rejection(hadCredentials, clock.nanoTime()));
        }
    }

    boolean hasPending() {
        return !pending.isEmpty();
    }

    void onAdmitted(Attempt attempt) {
        pending.remove(attempt);
    }

    /// Returns a line for each address. It has no user names, which may be mistyped passwords. Call it periodically.
    synchronized List<String> describe() {
        long now = clock.nanoTime();
        pending.forEach(
                (attempt, rejection) -> {
                    if (now - rejection.nanos() >= CHALLENGE_NANOS
                            && pending.remove(attempt, rejection)) {
                        count(attempt.address(), rejection);
                    }
                });
        counted.values().forEach(times -> times.removeIf(nanos -> now - nanos > MAX_AGE.toNanos()));
        counted.values().removeIf(ArrayDeque::isEmpty);
        return counted.values().stream().mapToInt(ArrayDeque::size).sum() < MIN_REJECTIONS
                ? List.of()
                : List.copyOf(counted.keySet());
    }

    private void count(InetAddress address, Rejection rejection) {
        String source =
                "%s from %s (%s credentials)"
                        .formatted(
                                listener,
                                address.getHostAddress(),
                                rejection.hadCredentials() ? "invalid" : "no");
        if (counted.size() < MAX_SOURCES || counted.containsKey(source)) {
            ArrayDeque<Long> times = counted.computeIfAbsent(source, _ -> new ArrayDeque<>());
            times.addLast(rejection.nanos());
            if (times.size() > MIN_REJECTIONS) {
                times.removeFirst();
            }
        }
    }
}
