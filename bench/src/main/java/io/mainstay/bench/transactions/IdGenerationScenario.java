package io.mainstay.bench.transactions;

import io.mainstay.client.Credentials;
import io.mainstay.client.lock.IdGenerator;

import java.net.URI;
import java.util.List;
import java.util.concurrent.TimeUnit;

/// Measures how many ids per second one thread gets from the Java client library.
final class IdGenerationScenario {

    private static final int BATCH_SIZE = 10_000;

    private IdGenerationScenario() {}

    /// @param port the loopback port of the node's admin API
    static double perSecond(int port, int seconds) {
        IdGenerator ids =
                IdGenerator.of(List.of(URI.create("http://127.0.0.1:" + port)), Credentials.NONE);
        long last = ids.next();
        long count = 0;
        long startNanos = System.nanoTime();
        while (System.nanoTime() - startNanos < TimeUnit.SECONDS.toNanos(seconds)) {
            for (int i = 0; i < BATCH_SIZE; i++, count++) {
                long id = ids.next();
                if (id <= last) {
                    throw new IllegalStateException(
                            "Ids are not increasing: got %d after %d".formatted(id, last));
                }
                last = id;
            }
        }
        return count * 1e9 / (System.nanoTime() - startNanos);
    }
}
