package io.mainstay.client.lock;

import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import com.google.gson.JsonPrimitive;

import io.mainstay.client.Credentials;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.net.ConnectException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpConnectTimeoutException;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/// HTTP client for the admin API's sessions, locks and counters.
final class CoordinationApiClient {

    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(2);

    /// Longer than the max time for which one request waits for a lock.
    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(30);

    /// The timeout of a request that does not wait, and the period in which it is retried. Covers a
    /// leader election.
    private static final Duration RETRY_PERIOD = Duration.ofSeconds(15);

    private static final long RETRY_BACKOFF_MS = 200;

    private static final Gson JSON =
            new GsonBuilder().serializeNulls().disableHtmlEscaping().create();

    private final List<URI> nodes;
    private final Credentials credentials;
    private final HttpClient http;

    /// The index in `nodes` of the node that gets the next request.
    private final AtomicInteger currentNode = new AtomicInteger();

    CoordinationApiClient(List<URI> nodes, Credentials credentials) {
        if (nodes.isEmpty()) {
            throw new IllegalArgumentException("At least one node address is required");
        }
        this.nodes = List.copyOf(nodes);
        this.credentials = credentials;
        this.http =
                HttpClient.newBuilder()
                        .version(HttpClient.Version.HTTP_1_1)
                        .connectTimeout(CONNECT_TIMEOUT)
                        .build();
    }

    /// URL-encodes a name as one path segment.
    static String encodeSegment(String name) {
        return URLEncoder.encode(requireWellFormed(name), StandardCharsets.UTF_8)
                .replace("+", "%20");
    }

    /// Encodes a request body.
    static String json(Map<String, ? extends @Nullable Object> fields) {
        return requireWellFormed(JSON.toJson(fields));
    }

    /// UTF-8 would turn half of a surrogate pair into `?`, and so merge different names.
    private static String requireWellFormed(String text) {
        if (!StandardCharsets.UTF_8.newEncoder().canEncode(text)) {
            throw new IllegalArgumentException(
                    "The text has half of a surrogate pair, which UTF-8 cannot encode");
        }
        return text;
    }

    /// @param status the HTTP status; 0 if the node did not respond
    /// @param wasSent false if no node accepted a connection, so the request had no effect
    record Response(int status, String body, boolean wasSent) {

        Response(int status, String body) {
            this(status, body, true);
        }

        /// Returns no fields if the body is no JSON object, such as the error page of a proxy.
        JsonObject fields() {
            try {
                return JsonParser.parseString(body) instanceof JsonObject object
                        ? object
                        : new JsonObject();
            } catch (JsonParseException notJson) {
                return new JsonObject();
            }
        }

        JsonElement field(String name) {
            JsonElement value = fields().get(name);
            if (value == null) {
                throw new LockException(
                        "The node's response lacks the field " + name + ": " + body);
            }
            return value;
        }

        long number(String name) {
            return field(name).getAsLong();
        }

        String string(String name) {
            return field(name).getAsString();
        }

        boolean isConflict(String code) {
            return status == 409 && new JsonPrimitive(code).equals(fields().get("code"));
        }

        /// Whether the failure is transient, so that a retry may succeed.
        boolean isRetryable() {
            return status == 0 || status >= 500;
        }

        void throwIfFailed() {
            if (status == 0 || status >= 300) {
                throw new LockException(
                        status == 0 ? "The node is unreachable: " + body : status + ": " + body);
            }
        }
    }

    /// Sends a request to the first node that accepts a connection, and waits for the response.
    /// After a retryable failure, the next request goes to another node.
    ///
    /// @param timeout the max wait for the response
    Response call(String method, String path, String body, Duration timeout)
            throws InterruptedException {
        Response response = callCurrentNode(method, path, body, timeout);
        for (int tried = 1; tried < nodes.size() && !response.wasSent(); tried++) {
            response = callCurrentNode(method, path, body, timeout);
        }
        return response;
    }

    /// Sends a request that is safe to repeat, and retries it through a failover.
    Response callIdempotent(String method, String path, String body) throws InterruptedException {
        long startNanos = System.nanoTime();
        for (int attempt = 1; ; attempt++) {
            Response response = call(method, path, body, RETRY_PERIOD);
            boolean isOver =
                    attempt >= nodes.size()
                            && System.nanoTime() - startNanos > RETRY_PERIOD.toNanos();
            if (!response.isRetryable() || !response.wasSent() || isOver) {
                return response;
            }
            Thread.sleep(RETRY_BACKOFF_MS);
        }
    }

    private Response callCurrentNode(String method, String path, String body, Duration timeout)
            throws InterruptedException {
        int nodeIndex = currentNode.get();
        Response response;
        try {
            HttpResponse<String> httpResponse =
                    http.send(
                            request(nodeIndex, method, path, body, timeout),
                            BodyHandlers.ofString());
            response = new Response(httpResponse.statusCode(), httpResponse.body());
        } catch (ConnectException | HttpConnectTimeoutException e) {
            response = new Response(0, e.toString(), false);
        } catch (IOException e) {
            response = new Response(0, e.toString());
        }
        if (response.isRetryable()) {
            currentNode.compareAndSet(nodeIndex, (nodeIndex + 1) % nodes.size());
        }
        return response;
    }

    Response call(String method, String path, String body) throws InterruptedException {
        return call(method, path, body, REQUEST_TIMEOUT);
    }

    /// Sends a request and waits at most the connect timeout, even if the thread is interrupted.
    ///
    /// @return whether a node responded
    boolean callUninterruptibly(String method, String path) {
        int nodeIndex = currentNode.get();
        boolean responded =
                http.sendAsync(
                                request(nodeIndex, method, path, "", REQUEST_TIMEOUT),
                                BodyHandlers.ofString())
                        .thenApply(
                                httpResponse ->
                                        !new Response(httpResponse.statusCode(), "").isRetryable())
                        .completeOnTimeout(false, CONNECT_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                        .exceptionally(e -> false)
                        .join();
        if (!responded) {
            currentNode.compareAndSet(nodeIndex, (nodeIndex + 1) % nodes.size());
        }
        return responded;
    }

    private HttpRequest request(
            int node, String method, String path, String body, Duration timeout) {
        HttpRequest.Builder request =
                HttpRequest.newBuilder(nodes.get(node).resolve("/api/v1/coordination/" + path))
                        .timeout(timeout)
                        .header("Content-Type", "application/json")
                        .method(method, BodyPublishers.ofString(body));
        String header = credentials.header();
        return (header.isEmpty() ? request : request.header("Authorization", header)).build();
    }
}
