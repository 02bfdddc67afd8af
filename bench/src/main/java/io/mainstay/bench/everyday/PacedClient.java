package io.mainstay.bench.everyday;

import java.io.IOException;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/// One client's requests of one operation, sent one at a time.
final class PacedClient {
    /// Limits the warm-up of a rare operation to its requests of this period.
    private static final int MAX_WARM_UP_LOAD_SECONDS = 1_000;

    private final Workload.Operation operation;
    private final int client;
    private final int perSecond;
    private final Latencies latencies;
    private int sequence;

    PacedClient(Workload.Operation operation, int client, Latencies latencies) {
        this.operation = operation;
        this.client = client;
        this.perSecond = operation.perSecond() / Workload.CLIENTS;
        this.latencies = latencies;
    }

    /// Sends this client's share of `requests` without pauses.
    void warmUp(int requests) throws IOException {
        int share = Math.min(requests / Workload.CLIENTS, perSecond * MAX_WARM_UP_LOAD_SECONDS);
        for (int i = 0; i < share; i++) {
            send();
        }
    }

    /// Sends at the operation's rate. The latency of a request that its predecessor delays counts
    /// from its scheduled time, which avoids coordinated omission.
    void run(int seconds) throws IOException {
        long interval = TimeUnit.SECONDS.toNanos(1) / perSecond;
        // Without jitter, the clients would send in step and share their fsyncs.
        ThreadLocalRandom jitter = ThreadLocalRandom.current();
        long first = System.nanoTime() + jitter.nextLong(interval / 2);
        for (int i = 0; i < seconds * perSecond; i++) {
            long due = first + i * interval + jitter.nextLong(interval / 2);
            long start = due;
            while (System.nanoTime() < due) {
                LockSupport.parkNanos(due - System.nanoTime());
                start = System.nanoTime();
            }
            send();
            latencies.recordSince(operation.name(), start);
        }
    }

    private void send() throws IOException {
        try {
            operation.request().send(client, sequence++);
        } catch (Exception e) {
            throw new IOException("Operation '" + operation.name() + "' failed", e);
        }
    }
}
