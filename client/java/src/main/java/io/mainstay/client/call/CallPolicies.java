package io.mainstay.client.call;

import io.mainstay.client.Credentials;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/// Caches the call policies of services and refreshes them periodically from a node. A [CallPolicy]
/// holds the timeouts, retries and other settings of the service's gateway route. A route change
/// applies to calls within one refresh interval. While the node is unreachable, the cached policies
/// stay in effect. Thread-safe; never blocks.
public final class CallPolicies implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(CallPolicies.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(3);
    private static final int MAX_SERVICES = 1_000;

    private final URI node;
    private final Credentials credentials;
    private final Map<String, CallPolicy> policies = new ConcurrentHashMap<>();
    private final HttpClient http =
            HttpClient.newBuilder()
                    .version(HttpClient.Version.HTTP_1_1)
                    .connectTimeout(TIMEOUT)
                    .build();
    private final ScheduledExecutorService refresher =
            Executors.newSingleThreadScheduledExecutor(
                    task -> {
                        Thread thread = new Thread(task, "mainstay-policies");
                        thread.setDaemon(true);
                        return thread;
                    });
    private boolean warned;

    private CallPolicies(URI node, Credentials credentials, Duration refreshInterval) {
        this.node = node;
        this.credentials = credentials;
        refresher.scheduleWithFixedDelay(
                () -> policies.keySet().forEach(this::fetch),
                refreshInterval.toMillis(),
                refreshInterval.toMillis(),
                TimeUnit.MILLISECONDS);
    }

    /// @param node the address of the node's admin API, such as `http://localhost:8700`
    /// @param refreshInterval the delay between refreshes of the cached policies
    public static CallPolicies of(URI node, Credentials credentials, Duration refreshInterval) {
        return new CallPolicies(node, credentials, refreshInterval);
    }

    /// Returns the cached policy. The first lookup of a service starts a fetch; the result is
    /// [CallPolicy#NONE] until the node responds.
    public CallPolicy of(String service) {
        String name = service.toLowerCase(Locale.ROOT);
        CallPolicy policy = policies.get(name);
        if (policy == null && policies.size() < MAX_SERVICES) {
            if (policies.putIfAbsent(name, CallPolicy.NONE) == null && !refresher.isShutdown()) {
                refresher.execute(() -> fetch(name));
            }
        }
        return policy == null ? CallPolicy.NONE : policy;
    }

    private void fetch(String service) {
        String path =
                "/api/v1/gateway/policies/" + URLEncoder.encode(service, StandardCharsets.UTF_8);
        HttpRequest.Builder request =
                HttpRequest.newBuilder(node.resolve(path)).timeout(TIMEOUT).GET();
        String header = credentials.header();
        if (!header.isEmpty()) {
            request.header("Authorization", header);
        }
        try {
            HttpResponse<String> response =
                    http.send(request.build(), HttpResponse.BodyHandlers.ofString());
            if (response.statusCode() == 200) {
                policies.put(service, CallPolicy.of(response.body()));
            } else if (response.statusCode() == 404) {
                policies.put(service, CallPolicy.NONE);
            } else {
                warnOnce(response.statusCode() + " " + response.body());
                return;
            }
            warned = false;
        } catch (IOException | RuntimeException e) {
            // An unreadable response must not end the periodic refresh.
            warnOnce(e.toString());
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    private void warnOnce(String reason) {
        if (!warned) {
            LOG.warn(
                    "Cannot fetch call policies from {}; keeping the cached policies: {}",
                    node,
                    reason);
        }
        warned = true;
    }

    @Override
    public void close() {
        refresher.shutdownNow();
    }
}
