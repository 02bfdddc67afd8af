package io.mainstay.testkit;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;

/// A minimal HTTP client with a timeout, for tests that call a process from outside.
public final class TestHttp {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private static final HttpClient CLIENT =
            HttpClient.newBuilder()
                    .version(HttpClient.Version.HTTP_1_1)
                    .connectTimeout(TIMEOUT)
                    .build();

    private TestHttp() {}

    /// An HTTP response.
    ///
    /// @param contentType empty if the response has none
    public record Response(int status, String contentType, String body) {}

    public static Response get(String url) throws IOException, InterruptedException {
        return call("GET", url, "");
    }

    /// Sends a request with an optional JSON body, and accepts JSON.
    public static Response call(String method, String url, String json)
            throws IOException, InterruptedException {
        return call(method, url, json, "application/json");
    }

    /// Sends a request with an optional JSON body.
    ///
    /// @param headers additional headers, as alternating names and values
    public static Response call(
            String method, String url, String json, String accept, String... headers)
            throws IOException, InterruptedException {
        HttpRequest.Builder request =
                HttpRequest.newBuilder(URI.create(url)).timeout(TIMEOUT).header("Accept", accept);
        if (headers.length > 0) {
            request.headers(headers);
        }
        if (json.isEmpty()) {
            request.method(method, HttpRequest.BodyPublishers.noBody());
        } else {
            request.header("Content-Type", "application/json");
            request.method(method, HttpRequest.BodyPublishers.ofString(json));
        }
        HttpResponse<String> response =
                CLIENT.send(request.build(), HttpResponse.BodyHandlers.ofString());
        return new Response(
                response.statusCode(),
                response.headers().firstValue("Content-Type").orElse(""),
                response.body());
    }
}
