package io.mainstay.it.cluster;

import io.mainstay.testkit.NodeProcess;
import io.mainstay.testkit.TestHttp;

import java.io.IOException;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Polls one node for the full registry, as Eureka clients do, and records which instances were
/// missing.
public final class RegistryPoller implements AutoCloseable {

    private static final Pattern ID = Pattern.compile("\"instanceId\"\\s*:\\s*\"([^\"]+)\"");
    private static final long PAUSE_MS = 200;

    private final NodeProcess node;
    private final Set<String> residents;
    private final Duration maxAbsence;
    private final Map<String, Long> missingSince = new TreeMap<>();
    private final AtomicLong longestMs = new AtomicLong();
    private final Queue<String> violations = new ConcurrentLinkedQueue<>();
    private final Thread thread;
    private volatile boolean stopped;

    /// @param residents the ids that every response should contain
    /// @param maxAbsence how long an instance may be missing
    RegistryPoller(NodeProcess node, Set<String> residents, Duration maxAbsence) {
        this.node = node;
        this.residents = Set.copyOf(residents);
        this.maxAbsence = maxAbsence;
        this.thread = Thread.ofPlatform().name("watch " + node.address()).start(this::run);
    }

    /// @throws IOException if the node does not return the full registry
    public static Set<String> fetchIds(NodeProcess node) throws IOException, InterruptedException {
        TestHttp.Response response = TestHttp.get(node.eurekaUrl() + "apps/");
        if (response.status() != 200) {
            throw new IOException("status " + response.status() + " for a full fetch");
        }
        Set<String> ids = new HashSet<>();
        Matcher matcher = ID.matcher(response.body());
        while (matcher.find()) {
            ids.add(matcher.group(1));
        }
        return ids;
    }

    private void run() {
        while (!stopped) {
            try {
                check(fetchIds(node));
            } catch (IOException away) {
                // An unreachable node is not a violation.
            } catch (InterruptedException end) {
                return;
            }
            try {
                Thread.sleep(PAUSE_MS);
            } catch (InterruptedException end) {
                return;
            }
        }
    }

    private void check(Set<String> shown) {
        long now = System.nanoTime();
        if (shown.isEmpty()) {
            violations.add(node.address() + " showed an empty registry");
        }
        for (String id : residents) {
            if (!shown.contains(id)) {
                missingSince.putIfAbsent(id, now);
                continue;
            }
            Long since = missingSince.remove(id);
            if (since != null) {
                recordAbsence(id, (now - since) / 1_000_000);
            }
        }
    }

    private void recordAbsence(String id, long ms) {
        longestMs.accumulateAndGet(ms, Math::max);
        if (ms > maxAbsence.toMillis()) {
            violations.add("%s did not show %s for %d ms".formatted(node.address(), id, ms));
        }
    }

    /// Returns the longest time that an instance was missing, or 0 if none was.
    long longestMs() {
        return longestMs.get();
    }

    List<String> violations() {
        return List.copyOf(violations);
    }

    @Override
    public void close() {
        stopped = true;
        thread.interrupt();
    }
}
