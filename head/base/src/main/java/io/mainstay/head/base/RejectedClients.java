package io.mainstay.head.base;

import io.mainstay.platform.Clock;

import java.net.InetAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/// Remembers the clients of one listener that have failed to log in, and have not succeeded since.
/// Thread-safe.
public final class RejectedClients {
    /// Longer than the longest backoff of most clients.
    static final Duration MAX_AGE = Duration.ofMinutes(2);

    /// Fewer rejections may be a typing error, or clients that send credentials only after a challenge.
    static final int MIN_REJECTIONS = 3;

    static final int MAX_CLIENTS = 200;

    /// @param agentHash distinguishes the programs at one address
    private record Client(InetAddress address, int agentHash) {}

    private record History(int count, boolean hadCredentials, long firstNanos, long lastNanos) {}

    /// A client that answers a challenge has done so by then.
    private static final long CHALLENGE_NANOS = Duration.ofSeconds(2).toNanos();

    private final String listener;
    private final Clock clock;
    private final Map<Client, History> clients = new ConcurrentHashMap<>();

    RejectedClients(String listener, Clock clock) {
        this.listener = listener;
        this.clock = clock;
    }

    void onRejected(InetAddress address, String agent, boolean hadCredentials) {
        Client client = new Client(address, agent.hashCode());
        long now = clock.nanoTime();
        if (clients.size() < MAX_CLIENTS || clients.containsKey(client)) {
            clients.merge(
                    client,
                    new History(1, hadCredentials, now, now),
                    (old, _) ->
                            new History(
                                    Math.min(old.count() + 1, MIN_REJECTIONS),
                                    hadCredentials,
                                    old.firstNanos(),
                                    now));
        }
    }

    void onAdmitted(InetAddress address, String agent) {
        if (!clients.isEmpty()) {
            clients.remove(new Client(address, agent.hashCode()));
        }
    }

    /// Returns a line for each address. It has no user names, which may be mistyped passwords.
    List<String> describe() {
        long now = clock.nanoTime();
        clients.values().removeIf(history -> now - history.lastNanos() > MAX_AGE.toNanos());
        List<Map.Entry<Client, History>> lasting =
                clients.entrySet().stream()
                        .filter(each -> now - each.getValue().firstNanos() >= CHALLENGE_NANOS)
                        .toList();
        if (lasting.stream().mapToInt(each -> each.getValue().count()).sum() < MIN_REJECTIONS) {
            return List.of();
        }
        return lasting.stream()
                .map(
                        each ->
                                "%s from %s (%s credentials)"
                                        .formatted(
                                                listener,
                                                each.getKey().address().getHostAddress(),
                                                each.getValue().hadCredentials()
                                                        ? "invalid"
                                                        : "no"))
                .sorted()
                .distinct()
                .toList();
    }
}
