package io.mainstay.bench.kv;

import io.mainstay.bench.transactions.MinimalHttpConnection;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.Socket;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicLong;

/// Stores each value in a key, or in the metadata of a service on a node of its own.
final class ConsulBenchClient implements KvBenchClient {
    private static final String INDEX_FIELD = "\"ModifyIndex\":";

    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
    private final Queue<MinimalHttpConnection> idle = new ConcurrentLinkedQueue<>();
    private final int port;
    private final boolean usesServices;

    /// Consul skips a write that changes nothing.
    private final AtomicLong writes = new AtomicLong();

    ConsulBenchClient(int port, boolean usesServices) {
        this.port = port;
        this.usesServices = usesServices;
    }

    @Override
    public CompletableFuture<?> put(String key, String value) {
        String unique = value + writes.incrementAndGet();
        String name = key.replace('/', '-');
        return usesServices
                ? send(
                        "PUT /v1/catalog/register",
                        "{\"Node\":\"%s\",\"Address\":\"127.0.0.1\",\"Service\":{\"Service\":\"%s\",\"Meta\":{\"v\":\"%s\"}}}"
                                .formatted(name, name, unique))
                : send("PUT /v1/kv/" + key, unique);
    }

    @Override
    public CompletableFuture<String> get(String key) {
        return send(read(key), "");
    }

    private String read(String key) {
        return "GET /v1/"
                + (usesServices ? "health/service/" + key.replace('/', '-') : "kv/" + key)
                + "?consistent";
    }

    @Override
    public AutoCloseable watch(String key, int watchers, Runnable onChange) throws IOException {
        ExecutorService polls = Executors.newVirtualThreadPerTaskExecutor();
        String first = get(key).join();
        for (int i = 0; i < watchers; i++) {
            MinimalHttpConnection connection = connect();
            var _ =
                    polls.submit(
                            () -> {
                                try (connection) {
                                    for (String last = first; ; onChange.run()) {
                                        last =
                                                call(
                                                        connection,
                                                        read(key) + "&index=" + indexIn(last),
                                                        "");
                                    }
                                }
                            });
        }
        return polls::shutdownNow;
    }

    private static String indexIn(String json) {
        int start = json.lastIndexOf(INDEX_FIELD) + INDEX_FIELD.length();
        return json.substring(start, json.indexOf('}', start));
    }

    private MinimalHttpConnection connect() throws IOException {
        return new MinimalHttpConnection(new Socket("127.0.0.1", port));
    }

    private CompletableFuture<String> send(String request, String body) {
        return CompletableFuture.supplyAsync(
                () -> {
                    try {
                        MinimalHttpConnection connection =
                                idle.poll() instanceof MinimalHttpConnection open
                                        ? open
                                        : connect();
                        String response = call(connection, request, body);
                        idle.add(connection);
                        return response;
                    } catch (IOException failed) {
                        throw new UncheckedIOException(failed);
                    }
                },
                threads);
    }

    private static String call(MinimalHttpConnection connection, String request, String body)
            throws IOException {
        connection.send(request + " HTTP/1.1\r\nHost: localhost", body);
        MinimalHttpConnection.Message response = connection.receive();
        if (!response.startLine().contains(" 200 ")) {
            throw new IOException(request + ": " + response);
        }
        return response.body();
    }

    @Override
    public void close() throws IOException {
        threads.shutdownNow();
        for (MinimalHttpConnection connection : idle) {
            connection.close();
        }
    }
}
