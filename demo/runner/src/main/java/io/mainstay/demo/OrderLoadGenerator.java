package io.mainstay.demo;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/// Simulates customers: sends orders to the order service one at a time, and records which were
/// accepted, and which failed and when.
final class OrderLoadGenerator implements AutoCloseable {
    private static final long BETWEEN_ORDERS_MS = 50;

    /// Long, because an order blocks while the queue is unavailable.
    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(40);

    private final HttpClient client =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final String orderUrl;
    private final Thread thread;
    private final List<Failure> failures = new ArrayList<>();
    private final Set<Long> accepted = new TreeSet<>();
    private long sent;
    private volatile boolean closed;

    OrderLoadGenerator(String orderUrl) {
        this.orderUrl = orderUrl;
        this.thread = Thread.ofPlatform().daemon().name("customers").start(this::run);
    }

    /// A failed order.
    ///
    /// @param atMs the Unix time at which it was sent
    record Failure(long atMs, String reason) {}

    private void run() {
        while (!closed) {
            sendOrder();
            try {
                Thread.sleep(BETWEEN_ORDERS_MS);
            } catch (InterruptedException e) {
                return;
            }
        }
    }

    /// Sends this many extra orders concurrently, and waits for all responses.
    void sendBurst(int orders) throws InterruptedException {
        List<Thread> customers = new ArrayList<>();
        for (int i = 0; i < orders; i++) {
            customers.add(Thread.ofVirtual().start(this::sendOrder));
        }
        for (Thread customer : customers) {
            customer.join();
        }
    }

    private void sendOrder() {
        long atMs = System.currentTimeMillis();
        long number;
        synchronized (this) {
            number = ++sent;
        }
        String failure = sendOrder(number);
        synchronized (this) {
            if (failure.isEmpty()) {
                accepted.add(number);
            } else {
                failures.add(new Failure(atMs, failure));
            }
        }
    }

    private String sendOrder(long number) {
        try {
            HttpResponse<Void> response =
                    client.send(
                            HttpRequest.newBuilder(URI.create(orderUrl + "/orders/" + number))
                                    .timeout(REQUEST_TIMEOUT)
                                    .POST(HttpRequest.BodyPublishers.noBody())
                                    .build(),
                            HttpResponse.BodyHandlers.discarding());
            return response.statusCode() == 200 ? "" : "HTTP status " + response.statusCode();
        } catch (IOException e) {
            return String.valueOf(e.getMessage());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return "interrupted";
        }
    }

    synchronized long sent() {
        return sent;
    }

    /// Returns the numbers of the accepted orders.
    synchronized Set<Long> accepted() {
        return new TreeSet<>(accepted);
    }

    synchronized long acceptedCount() {
        return accepted.size();
    }

    /// Returns the failed orders that were sent from `fromMs` (inclusive) to `toMs` (exclusive).
    synchronized List<Failure> failures(long fromMs, long toMs) {
        return failures.stream().filter(f -> f.atMs() >= fromMs && f.atMs() < toMs).toList();
    }

    @Override
    public void close() {
        closed = true;
        try {
            thread.join();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
