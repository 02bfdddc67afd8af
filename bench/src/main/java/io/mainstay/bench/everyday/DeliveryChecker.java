package io.mainstay.bench.everyday;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;

/// Creates messages, and checks that those of each producer arrive once and in order. Thread-safe.
final class DeliveryChecker {
    private static final int MESSAGE_BYTES = 1_024;

    private final String name;
    private final Latencies latencies;
    private final int[] sent = new int[Workload.CLIENTS];
    private final int[] received = new int[Workload.CLIENTS];
    private @Nullable String violation;

    DeliveryChecker(String name, Latencies latencies) {
        this.name = name;
        this.latencies = latencies;
    }

    synchronized byte[] nextMessage(int producer) {
        return ByteBuffer.allocate(MESSAGE_BYTES)
                .putInt(producer)
                .putInt(sent[producer]++)
                .putLong(System.nanoTime())
                .array();
    }

    synchronized void onDelivery(byte[] message) {
        ByteBuffer fields = ByteBuffer.wrap(message);
        int producer = fields.getInt();
        int sequence = fields.getInt();
        latencies.recordSince(name, fields.getLong());
        int expected = received[producer]++;
        if (sequence != expected && violation == null) {
            violation =
                    "message %d of producer %d arrived instead of %d"
                            .formatted(sequence, producer, expected);
        }
    }

    /// @throws IOException if a message was skipped, repeated or reordered
    synchronized boolean isComplete() throws IOException {
        Workload.require(violation == null, name + ": " + violation);
        return Arrays.equals(sent, received);
    }

    void awaitAll() throws Exception {
        Workload.await(this::isComplete, name + ": an acknowledged message did not arrive");
    }
}
