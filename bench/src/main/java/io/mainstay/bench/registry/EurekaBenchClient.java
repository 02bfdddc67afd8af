package io.mainstay.bench.registry;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.IntFunction;

/// Client for the Eureka REST calls that the benchmarks need.
final class EurekaBenchClient implements AutoCloseable {

    private static final int MAX_IN_FLIGHT = 64;

    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final String baseUrl;

    EurekaBenchClient(int port) {
        this.baseUrl = "http://127.0.0.1:" + port + "/eureka/apps";
    }

    /// Registers the instances `i<from>` to `i<to - 1>` of `app`, 64 at a time. Returns when all
    /// are acknowledged.
    void registerAll(String app, int from, int to, int leaseSeconds)
            throws IOException, InterruptedException {
        registerAll(number -> app, from, to, leaseSeconds);
    }

    /// @param appOf maps the number of instance `i<number>` to its service
    void registerAll(IntFunction<String> appOf, int from, int to, int leaseSeconds)
            throws IOException, InterruptedException {
        Semaphore permits = new Semaphore(MAX_IN_FLIGHT);
        AtomicReference<@Nullable String> lastError = new AtomicReference<>();
        for (int i = from; i < to; i++) {
            permits.acquire();
            String id = "i" + i;
            http.sendAsync(
                            registration(appOf.apply(i), id, leaseSeconds),
                            HttpResponse.BodyHandlers.ofString())
                    .whenComplete(
                            (response, failure) -> {
                                if (failure != null) {
                                    lastError.set(failure.toString());
                                } else if (response.statusCode() != 204) {
                                    lastError.set(response.statusCode() + " " + response.body());
                                }
                                permits.release();
                            });
        }
        permits.acquire(MAX_IN_FLIGHT);
        String error = lastError.get();
        if (error != null) {
            throw new IOException("Registration failed: " + error);
        }
    }

    void register(String app, String id, int leaseSeconds)
            throws IOException, InterruptedException {
        HttpResponse<String> response =
                http.send(
                        registration(app, id, leaseSeconds), HttpResponse.BodyHandlers.ofString());
        if (response.statusCode() != 204) {
            throw new IOException(
                    "Registration failed with status "
                            + response.statusCode()
                            + " "
                            + response.body());
        }
    }

    private HttpRequest registration(String app, String id, int leaseSeconds) {
        return HttpRequest.newBuilder(URI.create(baseUrl + "/" + app))
                .header("Content-Type", "application/json")
                .POST(
                        HttpRequest.BodyPublishers.ofString(
                                BenchInstance.json(app, id, leaseSeconds)))
                .build();
    }

    int renew(String app, String id) throws IOException, InterruptedException {
        HttpRequest request =
                HttpRequest.newBuilder(
                                URI.create(
                                        baseUrl
                                                + "/"
                                                + app
                                                + "/"
                                                + id
                                                + "?status=UP&lastDirtyTimestamp=1700000000000"))
                        .PUT(HttpRequest.BodyPublishers.noBody())
                        .build();
        return http.send(request, HttpResponse.BodyHandlers.discarding()).statusCode();
    }

    /// Returns `/apps<path>` as JSON, or an empty string if the status is not 200.
    String get(String path) throws IOException, InterruptedException {
        HttpResponse<String> response =
                http.send(request(path), HttpResponse.BodyHandlers.ofString());
        return response.statusCode() == 200 ? response.body() : "";
    }

    /// Returns `/apps<path>` as gzip-compressed JSON, as a polling client reads it.
    byte[] fetchCompressed(String path) throws IOException, InterruptedException {
        HttpRequest request =
                HttpRequest.newBuilder(URI.create(baseUrl + path))
                        .header("Accept", "application/json")
                        .header("Accept-Encoding", "gzip")
                        .build();
        HttpResponse<byte[]> response = http.send(request, HttpResponse.BodyHandlers.ofByteArray());
        if (response.statusCode() != 200) {
            throw new IOException(path + " failed with status " + response.statusCode());
        }
        return response.body();
    }

    private HttpRequest request(String path) {
        return HttpRequest.newBuilder(URI.create(baseUrl + path))
                .header("Accept", "application/json")
                .build();
    }

    @Override
    public void close() {
        http.close();
    }
}
