package io.mainstay.it.cluster;

import io.mainstay.testkit.NodeProcess;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.time.LocalTime;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;

/// Registers one instance and sends its heartbeats, like a Eureka client with several addresses. It
/// stays with one node until that fails, and registers again when a heartbeat gets a 404.
public final class HeartbeatingClient implements HealthyRegistryClient {

    private static final Duration TIMEOUT = Duration.ofSeconds(2);
    private static final long PAUSE_MS = 500;

    private static final HttpClient HTTP =
            HttpClient.newBuilder()
                    .version(HttpClient.Version.HTTP_1_1)
                    .connectTimeout(TIMEOUT)
                    .build();

    /// The times at which a heartbeat got a 404 although the instance had been registered.
    private final Queue<LocalTime> forgotten = new ConcurrentLinkedQueue<>();

    private final AtomicInteger acknowledged = new AtomicInteger();

    private final String id;
    private final String app;
    private final List<NodeProcess> nodes;
    private final int leaseSeconds;
    private final Thread thread;
    private volatile boolean closed;
    private int node;

    HeartbeatingClient(
            String app, String id, int leaseSeconds, List<NodeProcess> nodes, int first) {
        this.app = app;
        this.id = id;
        this.leaseSeconds = leaseSeconds;
        this.nodes = nodes;
        this.node = first;
        this.thread = Thread.ofPlatform().name(id).start(this::run);
    }

    /// Returns whether a node has acknowledged the registration.
    boolean isRegistered() {
        return acknowledged() > 0;
    }

    /// Returns the number of acknowledged requests, which are at least half a second apart.
    int acknowledged() {
        return acknowledged.get();
    }

    private void run() {
        boolean known = false;
        while (!closed) {
            try {
                int status = known ? sendHeartbeat() : register();
                if (status == 404) {
                    forgotten.add(LocalTime.now());
                    known = false;
                    continue;
                }
                if (status >= 300) {
                    node++;
                } else {
                    known = true;
                    acknowledged.incrementAndGet();
                }
                Thread.sleep(PAUSE_MS);
            } catch (IOException away) {
                node++;
            } catch (InterruptedException stopped) {
                return;
            }
        }
    }

    private int register() throws IOException, InterruptedException {
        return send("POST", "apps/" + app, instance(app, id, leaseSeconds));
    }

    /// Returns the registration body that a Eureka client sends.
    public static String instance(String app, String id, int leaseSeconds) {
        return """
        {"instance":{"instanceId":"%s","hostName":"127.0.0.1","app":"%s","ipAddr":"127.0.0.1",
         "status":"UP","port":{"$":8080,"@enabled":"true"},"securePort":{"$":443,"@enabled":"false"},
         "countryId":1,"vipAddress":"%s","secureVipAddress":"%s","lastDirtyTimestamp":"1700000000000",
         "dataCenterInfo":{"@class":"com.netflix.appinfo.InstanceInfo$DefaultDataCenterInfo","name":"MyOwn"},
         "leaseInfo":{"renewalIntervalInSecs":1,"durationInSecs":%d},"metadata":{}}}
        """
                .formatted(id, app, app, app, leaseSeconds);
    }

    private int sendHeartbeat() throws IOException, InterruptedException {
        return send("PUT", "apps/" + app + "/" + id + "?status=UP", "");
    }

    private int send(String method, String path, String body)
            throws IOException, InterruptedException {
        URI uri = URI.create(nodes.get(node % nodes.size()).eurekaUrl() + path);
        return HTTP.send(
                        HttpRequest.newBuilder(uri)
                                .timeout(TIMEOUT)
                                .header("Content-Type", "application/json")
                                .method(method, HttpRequest.BodyPublishers.ofString(body))
                                .build(),
                        HttpResponse.BodyHandlers.discarding())
                .statusCode();
    }

    @Override
    public String id() {
        return id;
    }

    @Override
    public List<String> violations() {
        return forgotten.stream().map(at -> id + " was forgotten at " + at).toList();
    }

    @Override
    public void close() {
        closed = true;
        thread.interrupt();
    }
}
