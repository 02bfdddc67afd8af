package io.mainstay.bench.changes;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiFunction;

/// Drives a Eureka server. Subscribers poll the delta, at most [#POLLS_PER_SECOND] times per second
/// in total so that the server is not overloaded. (Eureka's own clients poll every 30 s.) To
/// Eureka, a killed instance is one that stops sending heartbeats.
///
/// All concurrent pollers get the same delta, so it is only searched, not parsed.
public final class EurekaDiscoveryDriver implements DiscoveryDriver {

    private static final int POLLS_PER_SECOND = 500;
    private static final long MIN_POLL_INTERVAL_MS = 10;
    private static final int LONG_LEASE_SECONDS = 3_600;
    private static final int POLLER_THREADS = 2;

    private final String baseUrl;
    private final String service;
    private final int subscribers;
    private final int leaseSeconds;
    private final BiFunction<String, Integer, String> json;
    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final ScheduledExecutorService pollers =
            Executors.newScheduledThreadPool(POLLER_THREADS);
    private volatile @Nullable PropagationTimer timer;

    /// @param leaseSeconds the lease of instances that stop sending heartbeats
    /// @param json builds the JSON of an instance of `service` from its id and its lease in seconds
    public EurekaDiscoveryDriver(
            int port,
            String service,
            int subscribers,
            int leaseSeconds,
            BiFunction<String, Integer, String> json) {
        this.baseUrl = "http://127.0.0.1:" + port + "/eureka/apps";
        this.service = service;
        this.subscribers = subscribers;
        this.leaseSeconds = leaseSeconds;
        this.json = json;
        long pollMicros =
                Math.max(MIN_POLL_INTERVAL_MS * 1_000, subscribers * 1_000_000L / POLLS_PER_SECOND);
        for (int i = 0; i < subscribers; i++) {
            int subscriber = i;
            AtomicBoolean inFlight = new AtomicBoolean();
            pollers.scheduleAtFixedRate(
                    () -> poll(subscriber, inFlight),
                    pollMicros * i / subscribers,
                    pollMicros,
                    TimeUnit.MICROSECONDS);
        }
    }

    private void poll(int subscriber, AtomicBoolean inFlight) {
        PropagationTimer current = timer;
        if (current == null || inFlight.getAndSet(true)) {
            return;
        }
        HttpRequest request =
                HttpRequest.newBuilder(URI.create(baseUrl + "/delta"))
                        .header("Accept", "application/json")
                        .build();
        http.sendAsync(request, HttpResponse.BodyHandlers.ofString(StandardCharsets.UTF_8))
                .whenComplete(
                        (response, failure) -> {
                            inFlight.set(false);
                            if (failure == null && response.statusCode() == 200) {
                                scanDelta(current, subscriber, response.body());
                            }
                        });
    }

    /// A delta contains the latest action for each instance.
    private static void scanDelta(PropagationTimer current, int subscriber, String delta) {
        int at = delta.indexOf("\"instanceId\":\"" + current.id() + "\"");
        if (at < 0) {
            return;
        }
        int next = delta.indexOf("\"instanceId\":", at + 1);
        String instance = delta.substring(at, next < 0 ? delta.length() : next);
        current.report(subscriber, current.id(), !instance.contains("\"actionType\":\"DELETED\""));
    }

    private void send(HttpRequest.Builder request, int expectedStatus) throws Exception {
        int status =
                http.send(request.build(), HttpResponse.BodyHandlers.discarding()).statusCode();
        if (status != expectedStatus) {
            throw new IOException("Eureka responded with status " + status);
        }
    }

    private long register(String id, int lease) throws Exception {
        HttpRequest.Builder request =
                HttpRequest.newBuilder(URI.create(baseUrl + "/" + service))
                        .header("Content-Type", "application/json")
                        .POST(HttpRequest.BodyPublishers.ofString(json.apply(id, lease)));
        long startNanos = System.nanoTime();
        send(request, 204);
        return startNanos;
    }

    @Override
    public void watch(PropagationTimer next) {
        timer = next;
    }

    @Override
    public int subscribers() {
        return subscribers;
    }

    @Override
    public long register(String id) throws Exception {
        return register(id, LONG_LEASE_SECONDS);
    }

    @Override
    public long cancel(String id) throws Exception {
        long startNanos = System.nanoTime();
        send(HttpRequest.newBuilder(URI.create(baseUrl + "/" + service + "/" + id)).DELETE(), 200);
        return startNanos;
    }

    @Override
    public void registerKillable(String id) {
        throw new UnsupportedOperationException("Eureka cannot detect a killed process");
    }

    @Override
    public long kill(String id) {
        throw new UnsupportedOperationException("Eureka cannot detect a killed process");
    }

    @Override
    public long registerSilent(String id) throws Exception {
        return register(id, leaseSeconds) + TimeUnit.SECONDS.toNanos(leaseSeconds);
    }

    @Override
    public boolean supports(Change change) {
        return change != Change.KILL;
    }

    @Override
    public void close() {
        pollers.shutdownNow();
        http.close();
    }
}
