package io.mainstay.bench.kv;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;

/// Stores each value in a key, or in the metadata of a service on a node of its own.
final class ConsulBenchClient implements KvBenchClient {
    private final HttpClient http = newClient();
    private final String base;
    private final boolean usesServices;

    /// Consul skips a write that changes nothing.
    private final AtomicLong writes = new AtomicLong();

    ConsulBenchClient(int port, boolean usesServices) {
        this.base = "http://127.0.0.1:" + port + "/v1/";
        this.usesServices = usesServices;
    }

    private static HttpClient newClient() {
        return HttpClient.newBuilder()
                .version(HttpClient.Version.HTTP_1_1)
                .executor(Runnable::run)
                .build();
    }

    @Override
    public CompletableFuture<?> put(String key, String value) {
        String unique = value + writes.incrementAndGet();
        String name = key.replace('/', '-');
        return usesServices
                ? send(
                        http,
                        "PUT",
                        "catalog/register",
                        "{\"Node\":\"%s\",\"Address\":\"127.0.0.1\",\"Service\":{\"Service\":\"%s\",\"Meta\":{\"v\":\"%s\"}}}"
                                .formatted(name, name, unique))
                : send(http, "PUT", "kv/" + key, unique);
    }

    @Override
    public CompletableFuture<Long> get(String key) {
        return send(http, "GET", readPath(key), "");
    }

    private String readPath(String key) {
        return (usesServices ? "health/service/" + key.replace('/', '-') : "kv/" + key)
                + "?consistent";
    }

    @Override
    public AutoCloseable watch(String key, int watchers, Runnable onChange) {
        HttpClient client = newClient();
        long index = get(key).join();
        for (int i = 0; i < watchers; i++) {
            poll(client, key, index, onChange);
        }
        return client::shutdownNow;
    }

    private void poll(HttpClient client, String key, long index, Runnable onChange) {
        var _ =
                send(client, "GET", readPath(key) + "&index=" + index, "")
                        .thenAccept(
                                next -> {
                                    poll(client, key, next, onChange);
                                    onChange.run();
                                });
    }

    /// Completes with the response's index.
    private CompletableFuture<Long> send(
            HttpClient client, String method, String path, String body) {
        return client.sendAsync(
                        HttpRequest.newBuilder(URI.create(base + path))
                                .method(method, HttpRequest.BodyPublishers.ofString(body))
                                .build(),
                        HttpResponse.BodyHandlers.discarding())
                .thenApply(
                        response -> {
                            if (response.statusCode() != 200) {
                                throw new IllegalStateException(response.toString());
                            }
                            return response.headers().firstValueAsLong("X-Consul-Index").orElse(0);
                        });
    }

    @Override
    public void close() {
        http.shutdownNow();
    }
}
