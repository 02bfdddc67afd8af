package io.mainstay.rocketmq.broker;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.mainstay.common.Check;
import io.mainstay.common.memory.MemoryPool;
import io.mainstay.messaging.api.TopicRecordAccess.Entry;
import io.mainstay.platform.Clock;
import io.mainstay.rocketmq.api.BrokerException;
import io.mainstay.rocketmq.api.PullRequest;
import io.mainstay.rocketmq.api.PullResult;
import io.mainstay.rocketmq.api.PullResult.Status;
import io.mainstay.rocketmq.api.ReadThrottle;
import io.mainstay.rocketmq.api.RocketMqNames;
import io.mainstay.rocketmq.api.StoredMessage;
import io.mainstay.topics.api.PartitionOffsets;
import io.mainstay.topics.api.ReadOutcome;
import io.mainstay.topics.api.TopicStore;
import io.mainstay.topics.api.TopicStore.ReadRequest;
import io.mainstay.topics.api.TopicView;
import io.mainstay.topics.stream.RecordBatchCodec;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.IntPredicate;

/// Reads the committed messages of queues, with filters and long polling. Checks no permissions. Thread-safe.
public final class MessageReader {
    static final int MAX_MESSAGES = 1_024;
    private static final int MAX_READ_BYTES = 1 << 20;
    private static final int DEFAULT_RECORD_BYTES = 4 << 10;

    /// The comparisons that a filter may make in one read.
    private static final int FILTER_BUDGET = 8_192;

    private static final long MAX_WAIT_MS = 60_000;

    /// How long a read waits for a leader, or for a lagging replica.
    private static final long CATCH_UP_MS = 2_000;

    /// Smaller reads are not counted.
    private static final int LARGE_READ_BYTES = 128 << 10;

    private final Function<String, TopicStore> stores;
    private final BrokerScheduler scheduler;
    private final Clock clock;

    /// The reads whose messages are on the heap. One message can wake any number of polls, and each
    /// makes several copies of it.
    private final MemoryPool largeReads;

    /// The polls that wait for the same record share one wait in the topic store. Guarded by `this`.
    private final Map<Tail, Set<Poll>> waiting = new HashMap<>();

    private record Tail(long partition, long offset) {}

    /// Narrows the messages that were found. The read counts as in flight until then.
    interface Selection {
        CompletableFuture<PullResult> apply(PullResult found);
    }

    MessageReader(
            Function<String, TopicStore> stores,
            BrokerScheduler scheduler,
            Clock clock,
            MemoryPool largeReads) {
        this.stores = stores;
        this.scheduler = scheduler;
        this.clock = clock;
        this.largeReads = largeReads;
    }

    /// Reads from a replica that may lag. Cancelling the result ends the wait.
    public CompletableFuture<PullResult> read(PullRequest request) {
        return poll(request, scheduler::execute, CompletableFuture::completedFuture);
    }

    /// Like [#read], but returns nothing instead of loading a large result that the caller declines.
    ///
    /// @param acceptsLarge receives the bytes, on any thread
    /// @param used completes when the caller has dropped the messages, which count until then
    CompletableFuture<Optional<PullResult>> tryRead(
            PullRequest request, IntPredicate acceptsLarge, CompletableFuture<?> used) {
        CompletableFuture<Optional<PullResult>> result = new CompletableFuture<>();
        ReadThrottle throttle =
                new ReadThrottle() {
                    @Override
                    public void execute(Runnable task) {
                        scheduler.execute(task);
                    }

                    @Override
                    public boolean tryAcquireLarge(int bytes, Runnable retry) {
                        if (acceptsLarge.test(bytes)) {
                            return true;
                        }
                        result.complete(Optional.empty());
                        return false;
                    }

                    @Override
                    public void afterUse(Runnable task) {
                        var _ = used.whenComplete((_, _) -> task.run());
                    }
                };
        CompletableFuture<PullResult> read =
                poll(request, throttle, CompletableFuture::completedFuture);
        var _ =
                read.thenApply(Optional::of)
                        .thenApply(result::complete)
                        .exceptionally(result::completeExceptionally);
        var _ = result.whenComplete((_, _) -> read.cancel(false));
        return result;
    }

    /// Like [#read], but a request that does not wait finds every message that was acknowledged before it.
    public CompletableFuture<PullResult> readCurrent(PullRequest request) {
        return read(request, scheduler::execute, CompletableFuture::completedFuture);
    }

    CompletableFuture<PullResult> read(
            PullRequest request, ReadThrottle throttle, Selection selection) {
        CompletableFuture<PullResult> first = poll(request, throttle, selection);
        if (request.waitMs() > 0) {
            return first;
        }
        return first.thenCompose(
                result -> {
                    if (result.status() != Status.NO_NEW_MESSAGE) {
                        return first;
                    }
                    return range(request.topic(), request.queue())
                            .thenCompose(
                                    range ->
                                            range.stableEnd() > result.nextOffset()
                                                    ? poll(
                                                            request.withWait(CATCH_UP_MS),
                                                            throttle,
                                                            selection)
                                                    : first);
                });
    }

    private CompletableFuture<PullResult> poll(
            PullRequest request, ReadThrottle throttle, Selection selection) {
        checkQueue(request.topic(), request.queue());
        Poll poll = new Poll(request, throttle, selection);
        poll.start();
        return poll.done;
    }

    /// Returns offsets that include every acknowledged message.
    public CompletableFuture<PartitionOffsets> range(TopicView topic, int queue) {
        checkQueue(topic, queue);
        long id = topic.partitionId(queue);
        return stores.apply(topic.namespace())
                .currentOffsets(List.of(id))
                .thenApply(
                        found ->
                                Optional.ofNullable(found.get(id))
                                        .orElseThrow(() -> noLeader(topic, queue)));
    }

    static void checkQueue(TopicView topic, int queue) {
        if (!topic.hasPartition(queue)) {
            throw BrokerException.invalid(
                    "queueId[%d] is illegal, topic:[%s] topicConfig.readQueueNums:[%d]"
                            .formatted(
                                    queue,
                                    RocketMqNames.clientTopic(topic.name()),
                                    topic.partitions()));
        }
    }

    static BrokerException noLeader(TopicView topic, int queue) {
        return BrokerException.unavailable(
                "Queue %d of topic '%s' has no reachable leader"
                        .formatted(queue, RocketMqNames.clientTopic(topic.name())));
    }

    private void await(Poll poll) {
        Tail tail = new Tail(poll.topic.partitionId(poll.queue), poll.offset);
        boolean isFirst;
        synchronized (this) {
            isFirst = !waiting.containsKey(tail);
            waiting.computeIfAbsent(tail, _ -> new LinkedHashSet<>()).add(poll);
        }
        if (isFirst) {
            poll.store.readOrForward(
                    new ReadRequest(poll.topic, poll.queue, tail.offset, 1, true),
                    MAX_WAIT_MS,
                    _ -> remove(tail).forEach(Poll::start));
        }
    }

    private synchronized Set<Poll> remove(Tail tail) {
        return Check.present(waiting.remove(tail), "A wait ended twice");
    }

    /// Ends the polls that have timed out or were cancelled.
    synchronized void tick() {
        largeReads.wakeWaiters();
        long nowNanos = clock.nanoTime();
        for (Set<Poll> polls : waiting.values()) {
            for (Iterator<Poll> each = polls.iterator(); each.hasNext(); ) {
                Poll poll = each.next();
                if (poll.done.isDone() || !poll.mayWait(nowNanos, 0)) {
                    each.remove();
                    scheduler.execute(poll::start);
                }
            }
        }
    }

    synchronized int waitingPolls() {
        return waiting.values().stream().mapToInt(Set::size).sum();
    }

    /// One request. Its steps run one after the other.
    private final class Poll {
        final CompletableFuture<PullResult> done = new CompletableFuture<>();
        final long startNanos = clock.nanoTime();
        final PullRequest request;
        final ReadThrottle throttle;
        final Selection selection;
        final TopicStore store;
        final TopicView topic;
        final int queue;
        final int maxMessages;
        final int maxScanned;
        long offset;

        Poll(PullRequest request, ReadThrottle throttle, Selection selection) {
            this.selection = selection;
            this.request = request;
            this.throttle = throttle;
            topic = request.topic();
            queue = request.queue();
            store = stores.apply(topic.namespace());
            offset = request.offset();
            maxMessages = Math.clamp(request.maxMessages(), 1, MAX_MESSAGES);
            maxScanned =
                    request.filter().isAll()
                            ? maxMessages
                            : Math.clamp(
                                    FILTER_BUDGET / request.filter().cost(),
                                    1,
                                    Math.max(128, maxMessages));
        }

        boolean mayWait(long nowNanos, long minMs) {
            return nowNanos - startNanos
                    < TimeUnit.MILLISECONDS.toNanos(
                            Math.clamp(request.waitMs(), minMs, MAX_WAIT_MS));
        }

        void start() {
            throttle.admit(() -> done.isDone() ? done : read());
        }

        private CompletableFuture<?> read() {
            PartitionOffsets known = store.localOffsets(topic, queue);
            long recordBytes =
                    known == null || known.end() == known.start()
                            ? DEFAULT_RECORD_BYTES
                            : known.bytes() / (known.end() - known.start());
            int bytes = Math.clamp(recordBytes * maxScanned * 3 / 2, 16 << 10, MAX_READ_BYTES);
            CompletableFuture<ReadOutcome> outcome = new CompletableFuture<>();
            store.readOrForward(
                    new ReadRequest(topic, queue, offset, bytes, true), 0, outcome::complete);
            return outcome.thenCompose(this::decodeWithinBudget)
                    .whenComplete(
                            (_, failure) -> {
                                if (failure != null) {
                                    done.completeExceptionally(
                                            BrokerException.causeOf(failure)
                                                            instanceof BrokerException reason
                                                    ? reason
                                                    : unreadable(
                                                            String.valueOf(failure.getCause())));
                                }
                            });
        }

        private CompletableFuture<Void> decodeWithinBudget(ReadOutcome outcome) {
            int bytes = outcome instanceof ReadOutcome.Found found ? found.records().bytes() : 0;
            boolean isLarge = bytes >= LARGE_READ_BYTES;
            if (!isLarge) {
                throttle.releaseLarge();
            } else if (!throttle.tryAcquireLarge(bytes, this::start)) {
                return CompletableFuture.allOf();
            }
            if (isLarge && !largeReads.addUnlessFull(bytes)) {
                // The records are dropped, and read again. A tick covers a release that came first.
                largeReads.whenRoom(() -> scheduler.execute(this::start), bytes);
                return CompletableFuture.allOf();
            }
            CompletableFuture<Void> decoded =
                    completedFuture(outcome).thenComposeAsync(this::onOutcome, throttle);
            return isLarge
                    ? decoded.whenComplete(
                            (_, _) -> throttle.afterUse(() -> largeReads.release(bytes)))
                    : decoded;
        }

        private BrokerException unreadable(String why) {
            return BrokerException.unavailable(
                    "Cannot read queue %d of topic '%s' at offset %d: %s"
                            .formatted(queue, topic.name(), offset, why));
        }

        private CompletableFuture<Void> onOutcome(ReadOutcome outcome) {
            switch (outcome) {
                case ReadOutcome.Found found -> {
                    ByteBuffer batches = found.records().copy();
                    return RecordBatchCodec.hasCompressedBatch(batches)
                            ? completedFuture(found)
                                    .thenComposeAsync(_ -> onRecords(found, batches), scheduler)
                            : onRecords(found, batches);
                }
                // An offset beyond the end of an untruncated queue is from a deleted topic of that
                // name.
                case ReadOutcome.OutOfRange(var range) ->
                        finish(
                                Status.OUT_OF_RANGE,
                                offset < range.start() || range.start() == 0
                                        ? range.start()
                                        : range.stableEnd(),
                                range);
                case ReadOutcome.NotLeader() -> {
                    if (!mayWait(clock.nanoTime(), CATCH_UP_MS)) {
                        throw noLeader(topic, queue);
                    }
                    scheduler.defer(this::start);
                }
                case ReadOutcome.NoPartition() ->
                        throw BrokerSession.noTopic(RocketMqNames.clientTopic(topic.name()));
                case ReadOutcome.Unavailable(String why) -> throw unreadable(why);
                case ReadOutcome.Corrupt(String why) -> throw unreadable(why);
            }
            return CompletableFuture.allOf();
        }

        private CompletableFuture<Void> onRecords(ReadOutcome.Found found, ByteBuffer batches) {
            PartitionOffsets range = found.offsets();
            var decoded =
                    RecordBatchCodec.decode(
                            offset,
                            batches,
                            found.aborted(),
                            RecordMapping.MAX_RECORD_BYTES,
                            maxScanned);
            // No batches before the end: compaction has removed them.
            offset =
                    found.records().bytes() == 0
                            ? Math.max(offset, range.stableEnd())
                            : decoded.next();
            List<StoredMessage> messages = select(decoded.records());
            if (!messages.isEmpty()) {
                return selection
                        .apply(
                                new PullResult(
                                        Status.FOUND,
                                        messages,
                                        offset,
                                        range.start(),
                                        range.stableEnd()))
                        .thenAccept(done::complete);
            }
            if (offset >= range.stableEnd() && mayWait(clock.nanoTime(), 0)) {
                throttle.releaseLarge();
                await(this);
            } else {
                finish(
                        offset > request.offset() ? Status.NO_MATCH : Status.NO_NEW_MESSAGE,
                        offset,
                        range);
            }
            return CompletableFuture.allOf();
        }

        /// Moves the offset back to the first record that does not fit.
        private List<StoredMessage> select(List<Entry> records) {
            List<StoredMessage> messages = new ArrayList<>();
            long room = Math.min(request.maxBytes(), MAX_READ_BYTES);
            for (Entry record : records) {
                if (messages.size() == maxMessages) {
                    offset = record.offset();
                    break;
                }
                StoredMessage stored = RecordMapping.decode(topic, queue, record);
                if (request.filter().matches(stored.message()::property)) {
                    room -= stored.message().bytes();
                    if (room < 0 && !messages.isEmpty()) {
                        offset = record.offset();
                        break;
                    }
                    messages.add(stored);
                }
            }
            return messages;
        }

        private void finish(Status status, long next, PartitionOffsets range) {
            done.complete(
                    new PullResult(status, List.of(), next, range.start(), range.stableEnd()));
        }
    }
}
