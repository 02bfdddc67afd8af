package io.mainstay.topics.service;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.topics.api.AppendError;
import io.mainstay.topics.batch.BatchPolicy;
import io.mainstay.topics.batch.BatchValidator.Invalid;
import io.mainstay.topics.batch.BatchValidator.Result;
import io.mainstay.topics.batch.BatchValidator.Valid;

import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.Test;

import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;

class BatchValidationQueueTest {

    private static final BatchPolicy POLICY =
            new BatchPolicy(1000, 1000, false, false, Long.MAX_VALUE, Long.MAX_VALUE, null);
    private static final Compression GZIP = Compression.gzip().build();

    private final Deque<Runnable> worker = new ArrayDeque<>();
    private final List<String> results = new ArrayList<>();

    private void submit(
            BatchValidationQueue queue, String name, long partition, Compression codec) {
        ByteBuffer batch = MemoryRecords.withRecords(codec, new SimpleRecord(new byte[1])).buffer();
        queue.submit(
                partition,
                batch,
                POLICY,
                1,
                result -> results.add(result instanceof Valid ? name : "rejected " + name));
        // The caller may reuse its buffer.
        Arrays.fill(batch.array(), (byte) 0);
    }

    private void runWorker() {
        while (!worker.isEmpty()) {
            worker.removeFirst().run();
        }
    }

    @Test
    void codecsRunOnWorkersInPartitionOrderAndRoundRobin() {
        BatchValidationQueue queue = new BatchValidationQueue(worker::add, 1 << 20);
        submit(queue, "a1", 1, GZIP);
        submit(queue, "a2", 1, Compression.NONE);
        submit(queue, "b1", 2, Compression.NONE);
        submit(queue, "b2", 2, GZIP);
        assertThat(results).containsExactly("b1");

        runWorker();
        submit(queue, "a3", 1, Compression.NONE);

        assertThat(results).containsExactly("b1", "a1", "b2", "a2", "a3");
    }

    @Test
    void queuedBytesAreBounded() {
        BatchValidationQueue queue = new BatchValidationQueue(worker::add, 10);
        submit(queue, "first", 1, GZIP);
        submit(queue, "second", 2, GZIP);
        runWorker();
        submit(queue, "third", 2, GZIP);
        runWorker();

        assertThat(results).containsExactly("rejected second", "first", "third");
    }

    @Test
    void codecThatCannotBeLoadedIsAFaultOfTheNode() {
        Compression missing =
                (Compression)
                        Proxy.newProxyInstance(
                                Compression.class.getClassLoader(),
                                new Class<?>[] {Compression.class},
                                (_, method, _) -> {
                                    if (method.getName().equals("type")) {
                                        return GZIP.type();
                                    }
                                    throw new UnsatisfiedLinkError("no library");
                                });
        BatchValidationQueue queue = new BatchValidationQueue(worker::add, 1 << 20);
        List<Result> outcomes = new ArrayList<>();
        assertThat(queue.loadFailures()).isEmpty();

        queue.submit(
                1,
                MemoryRecords.withRecords(Compression.NONE, new SimpleRecord(new byte[1])).buffer(),
                new BatchPolicy(1000, 1000, false, false, Long.MAX_VALUE, Long.MAX_VALUE, missing),
                1,
                outcomes::add);
        runWorker();

        assertThat(((Invalid) outcomes.getFirst()).rejection().reason())
                .isEqualTo(AppendError.BUSY);
        assertThat(queue.loadFailures()).singleElement().asString().contains("no library");
    }
}
