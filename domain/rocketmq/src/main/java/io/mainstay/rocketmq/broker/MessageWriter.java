package io.mainstay.rocketmq.broker;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.mainstay.common.Check;
import io.mainstay.common.Result;
import io.mainstay.messaging.api.TopicRecordAccess.Entry;
import io.mainstay.platform.Clock;
import io.mainstay.rocketmq.api.BrokerException;
import io.mainstay.rocketmq.api.Message;
import io.mainstay.rocketmq.api.SendReceipt;
import io.mainstay.topics.api.AppendError;
import io.mainstay.topics.api.AppendedBatch;
import io.mainstay.topics.api.HeldRecords;
import io.mainstay.topics.api.Hold;
import io.mainstay.topics.api.MessageId;
import io.mainstay.topics.api.TopicSetting;
import io.mainstay.topics.api.TopicStore;
import io.mainstay.topics.api.TopicView;
import io.mainstay.topics.stream.RecordBatchCodec;

import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/// Appends and holds messages. Checks no permissions, and callers bound the bytes that they have in flight. Thread-safe.
///
/// A partition has one batch in flight, and the sends that arrive meanwhile share the next one. So a rejected batch can be retried without reordering. A batch with an unknown outcome is never retried.
public final class MessageWriter {
    private static final int MAX_SHARED_BATCH_BYTES = 256 << 10;

    /// Below the clients' timeout of 3 s, after which they send the message elsewhere.
    private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(2_500);

    private final Function<String, TopicStore> stores;
    private final HeldRecords held;
    private final BrokerScheduler scheduler;
    private final Clock clock;

    /// The waiting sends of each partition that has a batch in flight. Guarded by `this`.
    private final Map<Long, Deque<Send>> waiting = new HashMap<>();

    private record Send(
            TopicView topic,
            List<Entry> records,
            long bytes,
            long startNanos,
            CompletableFuture<SendReceipt> done) {}

    MessageWriter(
            Function<String, TopicStore> stores,
            HeldRecords held,
            BrokerScheduler scheduler,
            Clock clock) {
        this.stores = stores;
        this.held = held;
        this.scheduler = scheduler;
        this.clock = clock;
    }

    /// Appends all of the messages or none, whatever their properties say about delays.
    public CompletableFuture<SendReceipt> append(
            TopicView topic, int queue, List<Message> messages) {
        List<Entry> records = new ArrayList<>(messages.size());
        long nowMs = clock.wallMs();
        long bytes = 0;
        for (Message message : messages) {
            Entry record = RecordMapping.toRecord(message, nowMs);
            // Checked here, because it would fail the other sends of its batch.
            if (record.key() == null && topic.isCompacted()) {
                throw BrokerException.invalidMessage("A message for a compacted topic needs a key");
            }
            records.add(record);
            bytes += record.heapBytes();
        }
        Send send = new Send(topic, records, bytes, clock.nanoTime(), new CompletableFuture<>());
        long partition = topic.partitionId(queue);
        if (!enqueueIfBusy(partition, send)) {
            write(partition, List.of(send));
        }
        return send.done;
    }

    private synchronized boolean enqueueIfBusy(long partition, Send send) {
        Deque<Send> queue = waiting.get(partition);
        if (queue == null) {
            waiting.put(partition, new ArrayDeque<>());
            return false;
        }
        return queue.add(send);
    }

    private Deque<Send> queueOf(long partition) {
        return Check.present(waiting.get(partition), "The partition has no batch in flight");
    }

    private synchronized List<Send> takeBatch(long partition) {
        Deque<Send> queue = queueOf(partition);
        if (queue.isEmpty()) {
            waiting.remove(partition);
            return List.of();
        }
        long room =
                Math.min(
                        MAX_SHARED_BATCH_BYTES,
                        queue.getFirst().topic.number(TopicSetting.MAX_MESSAGE_BYTES));
        List<Send> batch = new ArrayList<>();
        do {
            room -= queue.getFirst().bytes;
            batch.add(queue.removeFirst());
        } while (!queue.isEmpty() && queue.getFirst().bytes <= room);
        return batch;
    }

    private void write(long partition, List<Send> batch) {
        if (batch.isEmpty()) {
            return;
        }
        TopicView topic = batch.getFirst().topic;
        List<Entry> records = new ArrayList<>();
        batch.forEach(send -> records.addAll(send.records));
        stores.apply(topic.namespace())
                .appendOrForward(
                        topic,
                        TopicView.indexOf(partition),
                        RecordBatchCodec.encode(records),
                        outcome -> onOutcome(partition, batch, outcome));
    }

    private void onOutcome(long partition, List<Send> batch, Result<AppendedBatch> outcome) {
        if (outcome instanceof Result.Applied(AppendedBatch.Stored(long offset, _))) {
            int queue = TopicView.indexOf(partition);
            write(partition, takeBatch(partition));
            for (Send send : batch) {
                send.done.complete(
                        new SendReceipt(queue, offset, MessageId.of(send.topic, queue, offset), 0));
                offset += send.records.size();
            }
            return;
        }
        BrokerException failure = failureOf(outcome);
        Runnable next = () -> write(partition, takeBatch(partition));
        if (isRetryable(outcome, failure)) {
            fail(requeueAndExpire(partition, batch), failure);
            scheduler.defer(next);
            return;
        }
        fail(batch, failure);
        if (failure.reason() == BrokerException.Reason.UNKNOWN) {
            fail(
                    requeueAndExpire(partition, List.of()),
                    BrokerException.unavailable("The queue has no reachable leader"));
        }
        scheduler.execute(next);
    }

    /// Returns the sends that have waited too long.
    private synchronized List<Send> requeueAndExpire(long partition, List<Send> rejected) {
        Deque<Send> queue = queueOf(partition);
        rejected.reversed().forEach(queue::addFirst);
        List<Send> expired = new ArrayList<>();
        while (!queue.isEmpty() && clock.nanoTime() - queue.getFirst().startNanos > RETRY_NANOS) {
            expired.add(queue.removeFirst());
        }
        return expired;
    }

    private static void fail(List<Send> sends, BrokerException failure) {
        sends.forEach(send -> send.done.completeExceptionally(failure));
    }

    /// Stores a message that enters its queue later.
    public CompletableFuture<SendReceipt> hold(
            TopicView topic, int queue, Message message, Hold hold) {
        long nowMs = clock.wallMs();
        return hold(
                        topic,
                        queue,
                        RecordMapping.encode(List.of(message), nowMs),
                        hold,
                        clock.nanoTime())
                .thenApply(
                        number ->
                                new SendReceipt(
                                        queue,
                                        0,
                                        new MessageId(topic, queue, true, number).toLong(),
                                        hold.half() ? 0 : hold.dueMs(nowMs)));
    }

    private CompletableFuture<Long> hold(
            TopicView topic, int queue, ByteBuffer batch, Hold hold, long startNanos) {
        CompletableFuture<Result<AppendedBatch>> attempt = new CompletableFuture<>();
        held.hold(topic, queue, batch.duplicate(), hold, attempt::complete);
        return attempt.thenCompose(
                outcome -> {
                    if (outcome instanceof Result.Applied(AppendedBatch.Stored stored)) {
                        return completedFuture(stored.baseOffset());
                    }
                    BrokerException failure = failureOf(outcome);
                    if (!isRetryable(outcome, failure)
                            || clock.nanoTime() - startNanos > RETRY_NANOS) {
                        throw failure;
                    }
                    return attempt.thenComposeAsync(
                            _ -> hold(topic, queue, batch, hold, startNanos), scheduler::defer);
                });
    }

    /// A full disk outlasts the client's timeout, after which it would not learn the reason.
    private static boolean isRetryable(Result<AppendedBatch> outcome, BrokerException failure) {
        return failure.reason() == BrokerException.Reason.UNAVAILABLE
                && !(outcome instanceof Result.Rejected<AppendedBatch> rejected
                        && rejected.reason() == AppendError.DISK_FULL);
    }

    private static BrokerException failureOf(Result<AppendedBatch> outcome) {
        if (outcome instanceof Result.Rejected<AppendedBatch> rejected) {
            return switch (AppendError.of(rejected.reason())) {
                case NO_PARTITION, NOT_LEADER, BUSY, DISK_FULL ->
                        BrokerException.unavailable(rejected.message());
                default -> BrokerException.invalidMessage(rejected.message());
            };
        }
        return new BrokerException(
                BrokerException.Reason.UNKNOWN,
                "The message may or may not be stored: "
                        + (outcome instanceof Result.Unknown(String why) ? why : outcome));
    }
}
