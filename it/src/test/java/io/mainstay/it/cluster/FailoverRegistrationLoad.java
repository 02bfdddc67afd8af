package io.mainstay.it.cluster;

import io.mainstay.testkit.NodeProcess;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.atomic.AtomicLong;

/// Registers instances continuously, fails over to the next node when one does not respond, and
/// records which were acknowledged. Their leases outlast the test.
final class FailoverRegistrationLoad implements AutoCloseable {

    private static final int INSTANCES = 500;
    private static final int LEASE_SECONDS = 24 * 3_600;
    private static final long PAUSE_MS = 50;
    private static final Duration TIMEOUT = Duration.ofSeconds(1);

    private final HttpClient http =
            HttpClient.newBuilder()
                    .version(HttpClient.Version.HTTP_1_1)
                    .connectTimeout(TIMEOUT)
                    .build();
    private final List<NodeProcess> nodes;
    private final Set<String> acknowledged = new ConcurrentSkipListSet<>();
    private final AtomicLong responses = new AtomicLong();
    private final Thread thread;
    private volatile boolean stopped;

    FailoverRegistrationLoad(List<NodeProcess> nodes) {
        this.nodes = nodes;
        this.thread = Thread.ofPlatform().name("registering").start(this::run);
    }

    private void run() {
        int node = 0;
        for (long next = 0; !stopped; ) {
            String id = "known-" + next % INSTANCES;
            try {
                if (register(nodes.get(node % nodes.size()), "KNOWN" + next % 5, id)) {
                    acknowledged.add(id);
                    responses.incrementAndGet();
                    next++;
                    Thread.sleep(PAUSE_MS);
                } else {
                    node++;
                }
            } catch (IOException away) {
                node++;
            } catch (InterruptedException end) {
                return;
            }
        }
    }

    private boolean register(NodeProcess node, String app, String id)
            throws IOException, InterruptedException {
        return http.send(
                                HttpRequest.newBuilder(URI.create(node.eurekaUrl() + "apps/" + app))
                                        .timeout(TIMEOUT)
                                        .header("Content-Type", "application/json")
                                        .POST(
                                                HttpRequest.BodyPublishers.ofString(
                                                        HeartbeatingClient.instance(
                                                                app, id, LEASE_SECONDS)))
                                        .build(),
                                HttpResponse.BodyHandlers.discarding())
                        .statusCode()
                == 204;
    }

    /// Returns the number of registrations that got a response.
    long responseCount() {
        return responses.get();
    }

    Set<String> acknowledged() {
        return Set.copyOf(acknowledged);
    }

    @Override
    public void close() throws InterruptedException {
        stopped = true;
        thread.interrupt();
        thread.join();
        http.close();
    }
}
