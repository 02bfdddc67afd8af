package io.mainstay.topics.batch;

import com.sun.management.ThreadMXBean;

import io.mainstay.common.Check;
import io.mainstay.topics.rules.BatchRules;

import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;

import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Random;

/// Prints the cost of [BatchValidator] for each codec, in CPU time of the calling thread. The
/// results are in `docs/internals/benchmarking.md`.
public final class ValidationCost {

    private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    private static final BatchPolicy POLICY =
            new BatchPolicy(1 << 20, 64 << 20, false, false, Long.MAX_VALUE, 3_600_000, null);
    private static final int BATCH_BYTES = 16 << 10;
    private static final int ROUNDS = 5;
    private static final long ROUND_NANOS = 100_000_000;
    private static final long NOW = 1_700_000_000_000L;

    private ValidationCost() {}

    public static void main(String[] arguments) {
        // The first pass warms up with all codecs, as on a node with mixed traffic.
        for (boolean warm : new boolean[] {false, true}) {
            for (CompressionType codec : CompressionType.values()) {
                for (int valueBytes : new int[] {100, 1024}) {
                    String result = measure(codec, valueBytes);
                    if (warm) {
                        System.out.println(result);
                    }
                }
            }
        }
    }

    private static String measure(CompressionType codec, int valueBytes) {
        int count = BATCH_BYTES / valueBytes;
        ByteBuffer batch = batch(codec, count, valueBytes);
        double[] nanos = new double[ROUNDS];
        long allocated = THREADS.getCurrentThreadAllocatedBytes();
        long batches = 0;
        for (int round = 0; round < ROUNDS; round++) {
            long start = THREADS.getCurrentThreadCpuTime();
            long before = batches;
            while (THREADS.getCurrentThreadCpuTime() - start < ROUND_NANOS) {
                for (int i = 0; i < 100; i++, batches++) {
                    Check.that(
                            BatchValidator.validate(batch, POLICY, NOW)
                                    instanceof BatchValidator.Valid,
                            "a valid batch");
                }
            }
            nanos[round] =
                    (double) (THREADS.getCurrentThreadCpuTime() - start)
                            / (batches - before)
                            / count;
        }
        allocated = THREADS.getCurrentThreadAllocatedBytes() - allocated;
        Arrays.sort(nanos);
        return "%s, %d B: %.0f ns per record (%.0f to %.0f), %d B allocated per batch of %d B"
                .formatted(
                        codec.name,
                        valueBytes,
                        nanos[ROUNDS / 2],
                        nanos[0],
                        nanos[ROUNDS - 1],
                        allocated / batches,
                        batch.remaining());
    }

    /// Values are JSON-like text. An uncompressed batch is in direct memory, as from a socket.
    private static ByteBuffer batch(CompressionType codec, int count, int valueBytes) {
        Random random = new Random(1);
        SimpleRecord[] records = new SimpleRecord[count];
        for (int i = 0; i < count; i++) {
            StringBuilder text = new StringBuilder();
            while (text.length() < valueBytes) {
                text.append(
                        "{\"order\":%d,\"amount\":%d},"
                                .formatted(random.nextInt(1_000_000), random.nextInt(1000)));
            }
            records[i] =
                    new SimpleRecord(
                            NOW + i / 10,
                            text.substring(0, valueBytes).getBytes(StandardCharsets.UTF_8));
        }
        ByteBuffer batch =
                MemoryRecords.withRecords(Compression.of(codec).build(), records).buffer();
        Check.that(BatchRules.validate(batch, POLICY.maxBatchBytes()) == null, "a valid header");
        return codec == CompressionType.NONE
                ? ByteBuffer.allocateDirect(batch.remaining()).put(batch).flip()
                : batch;
    }
}
