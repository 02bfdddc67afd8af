package io.mainstay.demo.sale;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Sends the buyers' requests through the gateway. Retries after transient failures, as a buyer
/// would.
final class SaleHttpClient {

    private static final int MAX_CONCURRENT_REQUESTS = 128;

    private static final Duration TIMEOUT = Duration.ofSeconds(15);
    private static final long RETRY_BACKOFF_MS = 500;
    private static final int MAX_ATTEMPTS = 120;
    private static final Pattern FIELD = Pattern.compile("\"(\\w+)\":\"([^\"]*)\"");

    private final HttpClient http =
            HttpClient.newBuilder()
                    .version(HttpClient.Version.HTTP_1_1)
                    .connectTimeout(TIMEOUT)
                    .build();
    private final String address;
    private final Semaphore permits = new Semaphore(MAX_CONCURRENT_REQUESTS);
    private final AtomicInteger requests = new AtomicInteger();

    /// @param address the gateway's address
    SaleHttpClient(String address) {
        this.address = address;
    }

    /// @param status the HTTP status; 0 if there was no response
    record Response(int status, String body) {

        /// Returns a string field of the JSON body, or an empty string if it is absent.
        String field(String name) {
            Matcher fields = FIELD.matcher(body);
            while (fields.find()) {
                if (fields.group(1).equals(name)) {
                    return fields.group(2);
                }
            }
            return "";
        }

        private boolean isRetryable() {
            return status == 0 || status == 429 || status >= 500;
        }
    }

    int requests() {
        return requests.get();
    }

    Response get(String path, String buyer) throws InterruptedException {
        return sendWithRetries("GET", path, buyer, "");
    }

    Response post(String path, String buyer, String json) throws InterruptedException {
        return sendWithRetries("POST", path, buyer, json);
    }

    private Response sendWithRetries(String method, String path, String buyer, String json)
            throws InterruptedException {
        Response response = new Response(0, "");
        for (int i = 0; i < MAX_ATTEMPTS; i++) {
            permits.acquire();
            try {
                response = send(method, path, buyer, json);
            } finally {
                permits.release();
            }
            if (!response.isRetryable()) {
                return response;
            }
            Thread.sleep(RETRY_BACKOFF_MS);
        }
        return response;
    }

    private Response send(String method, String path, String buyer, String json)
            throws InterruptedException {
        requests.incrementAndGet();
        HttpRequest request =
                HttpRequest.newBuilder(URI.create(address + path))
                        .timeout(TIMEOUT)
                        .header("X-User", buyer)
                        .header("Content-Type", "application/json")
                        .method(method, BodyPublishers.ofString(json))
                        .build();
        try {
            HttpResponse<String> httpResponse = http.send(request, BodyHandlers.ofString());
            return new Response(httpResponse.statusCode(), httpResponse.body());
        } catch (IOException e) {
            return new Response(0, String.valueOf(e.getMessage()));
        }
    }
}
