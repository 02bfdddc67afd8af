package io.mainstay.it.cluster;

import io.mainstay.testkit.TestHttp;
import io.mainstay.testkit.NodeProcess;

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

/// Asks one node for everything again and again, as Eureka's clients do, and notes who was missing in its answers.
final class WatchedNode implements AutoCloseable {

    private static final Pattern ID = Pattern.compile("\"instanceId\"\\s*:\\s*\"([^\"]+)\"");
    private static final long PAUSE_MS = 200;

    private final NodeProcess node;
    private final Set<String> residents;
    private final Duration patience;
    private final Map<String, Long> missingSince = new TreeMap<>();
    private final AtomicLong longestMs = new AtomicLong();
    private final Queue<String> complaints = new ConcurrentLinkedQueue<>();
    private final Thread thread;
    private volatile boolean ended;

    /// @param residents ids that each answer should have
    /// @param patience how long one may be missing
    WatchedNode(NodeProcess node, Set<String> residents, Duration patience) {
        this.node = node;
        this.residents = Set.copyOf(residents);
        this.patience = patience;
        this.thread = Thread.ofPlatform().name("watch " + node.address()).start(this::watch);
    }

    /// @throws IOException if the node does not answer with the whole registry
    static Set<String> shown(NodeProcess node) throws IOException, InterruptedException {
        TestHttp.Response answer = TestHttp.get(node.eurekaUrl() + "apps/");
        if (answer.status() != 200) {
            throw new IOException("status " + answer.status() + " for a full fetch");
        }
        Set<String> ids = new HashSet<>();
        Matcher matcher = ID.matcher(answer.body());
        while (matcher.find()) {
            ids.add(matcher.group(1));
        }
        return ids;
    }

    private void watch() {
        while (!ended) {
            try {
                look(shown(node));
            } catch (IOException away) {
                // Who does not answer says nothing wrong.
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

    private void look(Set<String> shown) {
        long now = System.nanoTime();
        if (shown.isEmpty()) {
            complaints.add(node.address() + " showed an empty registry");
        }
        for (String id : residents) {
            if (!shown.contains(id)) {
                missingSince.putIfAbsent(id, now);
                continue;
            }
            Long since = missingSince.remove(id);
            if (since != null) {
                absent(id, (now - since) / 1_000_000);
            }
        }
    }

    private void absent(String id, long ms) {
        longestMs.accumulateAndGet(ms, Math::max);
        if (ms > patience.toMillis()) {
            complaints.add("%s did not show %s for %d ms".formatted(node.address(), id, ms));
        }
    }

    /// How long somebody was missing; 0 if nobody ever was.
    long longestMs() {
        return longestMs.get();
    }

    List<String> complaints() {
        return List.copyOf(complaints);
    }

    @Override
    public void close() {
        ended = true;
        thread.interrupt();
    }
}
