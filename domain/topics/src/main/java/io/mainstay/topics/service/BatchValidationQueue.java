package io.mainstay.topics.service;

import io.mainstay.common.Result.Rejected;
import io.mainstay.topics.api.AppendError;
import io.mainstay.topics.api.TopicStore;
import io.mainstay.topics.batch.BatchPolicy;
import io.mainstay.topics.batch.BatchValidator;
import io.mainstay.topics.batch.BatchValidator.Invalid;
import io.mainstay.topics.batch.BatchValidator.Result;
import io.mainstay.topics.rules.BatchRules;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.stream.Stream;

/// Validates batches without running a compression codec on the caller's thread, which is an event
/// loop.
///
/// An uncompressed batch is validated immediately. One that needs a codec is copied and queued for
/// a worker. Results for a partition keep the order of submission, so an uncompressed batch is also
/// queued while its partition has queued batches. Partitions are served round-robin, batch by
/// batch, and one partition occupies at most one worker. Thread-safe.
final class BatchValidationQueue {

    private static final Logger LOG = LoggerFactory.getLogger(BatchValidationQueue.class);

    private final Executor workers;
    private final long maxQueuedBytes;
    private final AtomicLong queuedBytes = new AtomicLong();

    /// Tasks by partition; the first one is running or scheduled. Modified under its own lock.
    private final Map<Long, Deque<Task>> queues = new ConcurrentHashMap<>();

    /// The growth in bytes of recompressed batches that are not stored yet. Guarded by `paused`.
    private long expandedBytes;

    /// Tasks that wait until `expandedBytes` has fallen. Guarded by itself.
    private final List<Runnable> paused = new ArrayList<>();

    /// The first error of a codec that cannot be loaded. The JVM never tries again.
    private final AtomicReference<@Nullable String> loadFailure = new AtomicReference<>();

    private record Task(ByteBuffer batch, BatchPolicy policy, long nowMs, Consumer<Result> done) {}

    /// @param maxQueuedBytes further batches are rejected while this many bytes are queued
    BatchValidationQueue(Executor workers, long maxQueuedBytes) {
        this.workers = workers;
        this.maxQueuedBytes = maxQueuedBytes;
    }

    /// @param batch not used after this returns
    /// @param done called once, on this thread or a worker
    void submit(
            long partition,
            ByteBuffer batch,
            BatchPolicy policy,
            long nowMs,
            Consumer<Result> done) {
        if (!BatchValidator.usesCodec(batch, policy) && !queues.containsKey(partition)) {
            done.accept(BatchValidator.validate(batch, policy, nowMs));
            return;
        }
        int bytes = countedBytes(batch);
        if (queuedBytes.getAndAdd(bytes) >= maxQueuedBytes && bytes > 0) {
            queuedBytes.addAndGet(-bytes);
            done.accept(
                    new Invalid(
                            new Rejected<>(
                                    AppendError.BUSY,
                                    "More than %d bytes of batches are waiting for validation"
                                            .formatted(maxQueuedBytes))));
            return;
        }
        ByteBuffer copy = ByteBuffer.allocate(batch.remaining()).put(batch.duplicate()).flip();
        synchronized (queues) {
            Deque<Task> queue = queues.computeIfAbsent(partition, _ -> new ArrayDeque<>());
            queue.add(new Task(copy, policy, nowMs, done));
            if (queue.size() == 1) {
                schedule(partition, queue);
            }
        }
    }

    /// Large batches are not counted: callers already limit them, and one of them must not fill the
    /// queue for all small ones.
    private static int countedBytes(ByteBuffer batch) {
        return batch.remaining() > 2 * BatchRules.MAX_SMALL_BYTES ? 0 : batch.remaining();
    }

    private void schedule(long partition, Deque<Task> queue) {
        Task task = queue.getFirst();
        workers.execute(() -> run(partition, queue, task));
    }

    /// Accounts for the growth of a recompressed batch, for which its producer has reserved no
    /// memory. Validation pauses while the total growth is at its limit.
    ///
    /// @param bytes negative once the batch is stored or rejected
    void onExpanded(int bytes) {
        synchronized (paused) {
            expandedBytes += bytes;
            if (expandedBytes < TopicStore.MAX_APPEND_BYTES_IN_FLIGHT) {
                List<Runnable> resumed = List.copyOf(paused);
                paused.clear();
                resumed.forEach(workers::execute);
            }
        }
    }

    private void run(long partition, Deque<Task> queue, Task task) {
        synchronized (paused) {
            if (expandedBytes >= TopicStore.MAX_APPEND_BYTES_IN_FLIGHT) {
                paused.add(() -> run(partition, queue, task));
                return;
            }
        }
        int bytes = countedBytes(task.batch());
        try {
            task.done().accept(validate(task));
        } finally {
            queuedBytes.addAndGet(-bytes);
            // Dequeue only now, or a later batch could be validated inline and overtake this one.
            synchronized (queues) {
                queue.removeFirst();
                if (queue.isEmpty()) {
                    queues.remove(partition);
                } else {
                    schedule(partition, queue);
                }
            }
        }
    }

    /// Describes why a codec cannot be loaded; empty if none has failed.
    List<String> loadFailures() {
        return Stream.ofNullable(loadFailure.get()).toList();
    }

    private Result validate(Task task) {
        try {
            return BatchValidator.validate(task.batch(), task.policy(), task.nowMs());
        } catch (Error e) {
            // Codecs throw errors if their native library cannot be loaded. The worker must
            // continue.
            boolean isLoadFailure =
                    BatchValidator.isNodeFault(e) && !(e instanceof VirtualMachineError);
            if (!isLoadFailure || loadFailure.compareAndSet(null, e.toString())) {
                LOG.error("A compression codec failed", e);
            }
            return new Invalid(
                    new Rejected<>(
                            BatchValidator.isNodeFault(e) ? AppendError.BUSY : AppendError.INVALID,
                            "A compression codec failed: " + e));
        }
    }
}
