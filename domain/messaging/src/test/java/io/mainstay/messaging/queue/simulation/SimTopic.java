package io.mainstay.messaging.queue.simulation;

import static io.mainstay.kernel.group.SimHost.require;

import io.mainstay.messaging.api.QueueSession.PublishOutcome;
import io.mainstay.messaging.api.TopicRecordAccess;
import io.mainstay.messaging.api.TopicRecordAccess.Entry;
import io.mainstay.messaging.api.TopicRecordAccess.TopicSpec;

import org.jspecify.annotations.Nullable;

import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/// A topic that gains partitions, and whose appends are lost, late or stored without a response. It deduplicates by producer and epoch, as a partition does.
final class SimTopic {

    private record Producer(int partition, long id) {}

    final TopicRecordAccess access =
            (TopicRecordAccess)
                    Proxy.newProxyInstance(
                            getClass().getClassLoader(),
                            new Class<?>[] {TopicRecordAccess.class},
                            (_, method, arguments) -> call(method.getName(), arguments));

    private final Set<Long> stored = new TreeSet<>();
    private final Map<Producer, Short> epochs = new HashMap<>();
    private final QueueWorkload workload;
    private final RandomGenerator random;
    private int partitions = 2;

    SimTopic(QueueWorkload workload, RandomGenerator random) {
        this.workload = workload;
        this.random = random;
    }

    boolean contains(long message) {
        return stored.contains(message);
    }

    @SuppressWarnings("unchecked")
    private @Nullable Object call(String method, Object[] arguments) {
        return switch (method) {
            case "spec" -> new TopicSpec(1, partitions, 1_000, false);
            case "batchBytes" -> 50;
            case "partitionOf" -> (int) arguments[1] - 1;
            case "appendOnce" -> {
                append(
                        new Producer((int) arguments[1], (long) arguments[2]),
                        (short) arguments[3],
                        (List<Entry>) arguments[4],
                        (Consumer<PublishOutcome>) arguments[5]);
                yield null;
            }
            default -> throw new UnsupportedOperationException(method);
        };
    }

    private void append(
            Producer producer, short epoch, List<Entry> records, Consumer<PublishOutcome> done) {
        if (workload.isHealed() || random.nextInt(8) > 0) {
            workload.runAfter(
                    random.nextLong(20_000_000),
                    () -> {
                        store(producer, epoch, records);
                        done.accept(PublishOutcome.CONFIRMED);
                    });
            return;
        }
        partitions += random.nextInt(2);
        if (random.nextBoolean()) {
            workload.runAfter(
                    random.nextLong(1_000_000_000), () -> store(producer, epoch, records));
        }
        done.accept(PublishOutcome.FAILED);
    }

    private void store(Producer producer, short epoch, List<Entry> records) {
        if (epoch > epochs.getOrDefault(producer, (short) -1)) {
            epochs.put(producer, epoch);
            for (Entry record : records) {
                long id = ByteBuffer.wrap(record.value()).getLong();
                require(stored.add(id), "the topic has message %d twice", id);
            }
        }
    }
}
