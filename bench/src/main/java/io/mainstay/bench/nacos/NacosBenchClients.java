package io.mainstay.bench.nacos;

import io.mainstay.bench.nacos.NacosBenchConnection.Payload;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;

/// A set of connections to one server, which are kept alive.
final class NacosBenchClients implements AutoCloseable {
    private static final int TIMEOUT_MINUTES = 2;

    /// Creates the next request of a client.
    interface Requests {
        Payload create(int client, int sequence);
    }

    private final List<NacosBenchConnection> connections = new CopyOnWriteArrayList<>();
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();

    NacosBenchClients(int httpPort, String module, int count) {
        var _ =
                timer.scheduleWithFixedDelay(
                        () -> connections.forEach(NacosBenchConnection::keepAlive),
                        1,
                        1,
                        TimeUnit.SECONDS);
        for (int i = 0; i < count; i++) {
            NacosBenchConnection connection = new NacosBenchConnection(httpPort, module);
            connection.awaitReady();
            connections.add(connection);
        }
    }

    List<NacosBenchConnection> connections() {
        return connections;
    }

    /// Sends `each` requests per client, one at a time, and returns their total.
    int run(int each, Requests requests) {
        return new Run(each, Duration.ofMinutes(TIMEOUT_MINUTES), "", requests).await();
    }

    /// Like [#run], until the time is up.
    ///
    /// @param expected a part of every response
    int runFor(Duration duration, String expected, Requests requests) {
        return new Run(Integer.MAX_VALUE, duration, expected, requests).await();
    }

    @Override
    public void close() {
        timer.shutdownNow();
        connections.forEach(NacosBenchConnection::close);
    }

    private final class Run {
        final AtomicInteger completed = new AtomicInteger();
        final AtomicInteger running = new AtomicInteger(connections.size());
        final CompletableFuture<Integer> done = new CompletableFuture<>();
        final int each;
        final long deadline;
        final String expected;
        final Requests requests;

        Run(int each, Duration duration, String expected, Requests requests) {
            this.each = each;
            this.deadline = System.nanoTime() + duration.toNanos();
            this.expected = expected;
            this.requests = requests;
        }

        int await() {
            IntStream.range(0, connections.size()).forEach(client -> send(client, 0));
            return done.orTimeout(TIMEOUT_MINUTES + 1, TimeUnit.MINUTES).join();
        }

        void send(int client, int sequence) {
            var _ =
                    connections
                            .get(client)
                            .call(requests.create(client, sequence))
                            .whenComplete(
                                    (json, failure) -> {
                                        completed.incrementAndGet();
                                        if (failure != null || !json.contains(expected)) {
                                            done.completeExceptionally(
                                                    new IOException(
                                                            "unexpected response: " + json,
                                                            failure));
                                        } else if (sequence + 1 < each
                                                && System.nanoTime() - deadline < 0) {
                                            send(client, sequence + 1);
                                        } else if (running.decrementAndGet() == 0) {
                                            done.complete(completed.get());
                                        }
                                    });
        }
    }
}
