package io.mainstay.client.lock;

import io.mainstay.client.Credentials;

import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// HTTP client for the admin API's sessions, locks and counters. The responses are small and have a
/// known format, so no JSON library is needed.
final class CoordinationApiClient {

    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(2);

    /// Longer than the max time for which one request waits for a lock.
    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(30);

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
        return URLEncoder.encode(name, StandardCharsets.UTF_8).replace("+", "%20");
    }

    /// Encodes a string as a JSON string literal.
    static String quoteJson(String text) {
        StringBuilder quoted = new StringBuilder("\"");
        for (char one : text.toCharArray()) {
            if (one == '"' || one == '\\' || one < ' ') {
                quoted.append(String.format("\\u%04x", (int) one));
            } else {
                quoted.append(one);
            }
        }
        return quoted.append('"').toString();
    }

    private static String unescapeJson(String quoted) {
        StringBuilder text = new StringBuilder();
        for (int i = 0; i < quoted.length(); i++) {
            char one = quoted.charAt(i);
            if (one != '\\') {
                text.append(one);
                continue;
            }
            char escaped = quoted.charAt(++i);
            switch (escaped) {
                case 'n' -> text.append('\n');
                case 'r' -> text.append('\r');
                case 't' -> text.append('\t');
                case 'b' -> text.append('\b');
                case 'f' -> text.append('\f');
                case 'u' -> {
                    text.append((char) Integer.parseInt(quoted.substring(i + 1, i + 5), 16));
                    i += 4;
                }
                default -> text.append(escaped);
            }
        }
        return text.toString();
    }

    /// @param status the HTTP status; 0 if the node did not respond
    record Response(int status, String body) {

        private Matcher field(String name, String value) {
            Matcher found = Pattern.compile("\"" + name + "\":" + value).matcher(body);
            if (!found.find()) {
                throw new LockException(
                        "The node's response lacks the field " + name + ": " + body);
            }
            return found;
        }

        long number(String name) {
            return Long.parseLong(field(name, "(-?\\d+)").group(1));
        }

        String string(String name) {
            return field(name, "\"([^\"]*)\"").group(1);
        }

        /// Returns the values of all string fields with this name, in order.
        List<String> strings(String name) {
            return Pattern.compile("\"" + name + "\":\"((?:[^\"\\\\]|\\\\.)*)\"")
                    .matcher(body)
                    .results()
                    .map(found -> unescapeJson(found.group(1)))
                    .toList();
        }

        boolean isConflict(String code) {
            return status == 409 && body.contains("\"" + code + "\"");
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

    /// Sends a request and waits for the response. After a retryable failure, the next request goes
    /// to another node.
    ///
    /// @param timeout the max wait for the response
    Response call(String method, String path, String body, Duration timeout)
            throws InterruptedException {
        int nodeIndex = currentNode.get();
        Response response;
        try {
            HttpResponse<String> httpResponse =
                    http.send(
                            request(nodeIndex, method, path, body, timeout),
                            BodyHandlers.ofString());
            response = new Response(httpResponse.statusCode(), httpResponse.body());
        } catch (IOException e) {
            response = new Response(0, String.valueOf(e.getMessage()));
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
