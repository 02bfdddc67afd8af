package io.mainstay.messaging.topic;

import io.mainstay.common.memory.MemoryPool;
import io.mainstay.messaging.api.Delivery;
import io.mainstay.messaging.api.DeliveryListener;
import io.mainstay.messaging.api.MessageSelector;
import io.mainstay.messaging.api.MessagingError;
import io.mainstay.messaging.api.QueueConsumer;
import io.mainstay.messaging.api.QueueSession.ConsumerSpec;
import io.mainstay.messaging.api.QueueSession.DeliveryWindow;
import io.mainstay.messaging.api.QueueSession.Settlement;
import io.mainstay.messaging.api.QueueSession.StreamOffset;
import io.mainstay.messaging.api.QueueView;
import io.mainstay.messaging.api.TopicRecordAccess;
import io.mainstay.messaging.api.TopicRecordAccess.Entry;
import io.mainstay.messaging.api.TopicRecordAccess.Offsets;
import io.mainstay.messaging.api.TopicRecordAccess.ReadResult;
import io.mainstay.messaging.message.StoredMessage;

import org.jspecify.annotations.Nullable;

import java.util.ArrayDeque;
import java.util.List;
import java.util.TreeSet;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;

/// A consumer of a topic-backed stream. Reads its partition in batches and delivers as many records
/// as the consumer has capacity for. Confined to the event loop, except for the callbacks from the
/// topic.
final class TopicStreamConsumer implements QueueConsumer {

    private static final int FETCH_BYTES = 256 << 10;
    private static final int SEARCH_ATTEMPTS = 3;

    /// The read-ahead that a consumer keeps when the budget is exhausted.
    private static final int MIN_READ_AHEAD_BYTES = 16 << 10;

    private final TopicRecordAccess topics;
    private final MemoryPool budget;
    private final TopicBackedStream source;
    private final int partition;
    private final ConsumerSpec spec;
    private final DeliveryListener listener;
    private final Executor executor;

    /// The records that were read but not yet delivered.
    private final ArrayDeque<Entry> readAhead = new ArrayDeque<>();

    private final TreeSet<Long> unacked = new TreeSet<>();

    private long topicId;
    private long fetchOffset;

    /// Negative until the subscription has started.
    private volatile long deliveryOffset = -1;

    private boolean reading;

    /// The bytes reserved for [#readAhead]; 0 until its first record has had to wait.
    private long reservedBytes;

    /// Whether records of the last read were dropped. They are read again only when they can be
    /// delivered.
    private boolean dropped;

    /// Guards against reentry: the listener may settle a message while it is being delivered.
    private boolean delivering;

    private boolean closed;
    private final @Nullable MessageSelector selector;
    private long credit;
    private @Nullable Runnable onDrained;

    /// The offset at which the pending drain ends, once it is known.
    private long drainEnd;

    private long creditEpoch;

    TopicStreamConsumer(
            TopicRecordAccess topics,
            MemoryPool budget,
            TopicBackedStream source,
            ConsumerSpec spec,
            DeliveryListener listener,
            Executor executor) {
        this.topics = topics;
        this.budget = budget;
        this.source = source;
        this.partition = Math.max(0, source.partition());
        this.spec = spec;
        this.selector = spec.options().parseSelector();
        this.credit = spec.options().credited() ? 0 : Long.MAX_VALUE;
        this.listener = listener;
        this.executor = executor;
    }

    // --- subscribing -----------------------------------------------------------------------------

    void start() {
        var _ =
                source.ensureTopic(topics)
                        .thenAccept(error -> runOnEventLoop(() -> onTopicOpened(error)));
    }

    private void onTopicOpened(String error) {
        topicId = topics.topicId(source.topic());
        int partitions = topics.partitionCount(source.topic());
        if (!error.isEmpty()) {
            reject(MessagingError.ACCESS_REFUSED, error);
        } else if (partitions > 1 && source.partition() == TopicBackedStream.ALL_PARTITIONS) {
            reject(
                    MessagingError.PRECONDITION_FAILED,
                    "topic '%1$s' has %2$d partitions: read the streams '%1$s-0' to '%1$s-%3$d'"
                            .formatted(source.topicName(), partitions, partitions - 1));
        } else if (partition >= partitions) {
            reject(
                    MessagingError.NOT_FOUND,
                    "topic '%s' has no partition %d".formatted(source.topicName(), partition));
        } else {
            var _ =
                    topics.currentOffsets(source.topic(), List.of(partition))
                            .thenAccept(
                                    found -> runOnEventLoop(() -> start(found.orElse(List.of()))));
        }
    }

    private void reject(MessagingError reason, String message) {
        if (!closed) {
            close();
            listener.onRejected(this, reason, message);
        }
    }

    /// @param found empty if the partition is unavailable
    private void start(List<Offsets> found) {
        if (!found.isEmpty()) {
            start(spec.offset(), found.getFirst());
        } else if (spec.offset() instanceof StreamOffset.First) {
            subscribeAt(0);
        } else if (spec.offset() instanceof StreamOffset.At(long number)) {
            subscribeAt(Math.max(0, number));
        } else {
            reject(MessagingError.INACCESSIBLE, source.unavailableMessage());
        }
    }

    private void start(StreamOffset offset, Offsets current) {
        switch (offset) {
            case StreamOffset.First _ -> subscribeAt(current.start());
            case StreamOffset.Last _ ->
                    subscribeAt(Math.max(current.start(), current.committedEnd() - 1));
            case StreamOffset.Next _ -> subscribeAt(current.end());
            case StreamOffset.At(long number) -> subscribeAt(Math.max(number, current.start()));
            case StreamOffset.Since(long timeMs) -> subscribeSince(timeMs, current, 1);
        }
    }

    private void subscribeSince(long timeMs, Offsets current, int attempt) {
        var _ =
                topics.findOffsetByTime(source.topic(), partition, timeMs)
                        .<Runnable>thenApply(
                                found -> () -> subscribeAt(found.orElse(current.end())))
                        .exceptionally(_ -> () -> onSearchFailed(timeMs, current, attempt))
                        .thenAccept(this::runOnEventLoop);
    }

    /// A search fails if its replica moves away.
    private void onSearchFailed(long timeMs, Offsets current, int attempt) {
        if (attempt < SEARCH_ATTEMPTS && !closed) {
            subscribeSince(timeMs, current, attempt + 1);
        } else {
            reject(
                    MessagingError.INACCESSIBLE,
                    "the search by timestamp in topic '%s' failed; retry, or give a numeric offset"
                            .formatted(source.topicName()));
        }
    }

    private void subscribeAt(long first) {
        if (closed) {
            return;
        }
        fetchOffset = first;
        deliveryOffset = first;
        listener.onSubscribed(this);
        deliverAndRead();
    }

    // --- delivering ------------------------------------------------------------------------------

    private void deliverAndRead() {
        if (closed || delivering || deliveryOffset < 0) {
            return;
        }
        delivering = true;
        boolean deliveredAny = false;
        while (!readAhead.isEmpty() && hasPrefetchCapacity()) {
            Entry record = readAhead.getFirst();
            StoredMessage message = TopicRecordMapper.toMessage(source.stream().name(), record);
            if (selector != null && !selector.matches(message, 0)) {
                readAhead.removeFirst();
                continue;
            }
            DeliveryWindow window = spec.window();
            if (window != null && !window.tryAcquire(message.bodyBytes())) {
                break;
            }
            readAhead.removeFirst();
            if (!spec.autoAck()) {
                unacked.add(record.offset());
            }
            deliveryOffset = record.offset() + 1;
            deliveredAny = true;
            credit--;
            listener.onDelivery(this, new Delivery(record.offset(), false, 0, message));
        }
        if (deliveredAny) {
            listener.onDeliveryBatchEnd();
        }
        delivering = false;
        if (readAhead.isEmpty()) {
            releaseBudget();
            readNextBatch();
        } else if (reservedBytes == 0 && !dropped) {
            reserveOrDrop();
        }
        Runnable done = onDrained;
        if (done != null
                && (!hasPrefetchCapacity() || (readAhead.isEmpty() && fetchOffset >= drainEnd))) {
            onDrained = null;
            credit = 0;
            done.run();
        }
    }

    /// Keeps the waiting records if the budget has room for them. A small read may decompress to
    /// megabytes, and there may be thousands of slow consumers.
    private void reserveOrDrop() {
        long bytes = readAhead.stream().mapToLong(Entry::heapBytes).sum();
        if (budget.tryAdd(bytes)) {
            reservedBytes = bytes;
            return;
        }
        dropped = true;
        while (bytes > MIN_READ_AHEAD_BYTES) {
            Entry last = readAhead.removeLast();
            bytes -= last.heapBytes();
            fetchOffset = last.offset();
        }
    }

    private void releaseBudget() {
        if (reservedBytes > 0) {
            budget.release(reservedBytes);
            reservedBytes = 0;
        }
    }

    private boolean canDeliver() {
        DeliveryWindow window = spec.window();
        return hasPrefetchCapacity() && (window == null || window.hasCapacity());
    }

    private boolean hasPrefetchCapacity() {
        return credit > 0 && (spec.prefetch() == 0 || unacked.size() < spec.prefetch());
    }

    private void readNextBatch() {
        if (closed || reading || (dropped && !canDeliver())) {
            return;
        }
        reading = true;
        topics.poll(
                source.topic(),
                partition,
                fetchOffset,
                FETCH_BYTES,
                result -> runOnEventLoop(() -> onRead(result)));
    }

    private void onRead(ReadResult result) {
        reading = false;
        if (closed) {
            return;
        }
        if (!result.error().isEmpty()) {
            cancelByServer(result.error());
            return;
        }
        // Checked after the read, because a poll may return records that were written after it
        // began.
        if (topics.topicId(source.topic()) != topicId) {
            cancelByServer("topic '%s' was deleted, or now has ACLs".formatted(source.topicName()));
            return;
        }
        dropped = false;
        readAhead.addAll(result.records());
        fetchOffset = result.nextOffset();
        deliverAndRead();
    }

    private void cancelByServer(String reason) {
        close();
        listener.onCancelled(this, reason);
    }

    // --- QueueConsumer ---------------------------------------------------------------------------

    @Override
    public QueueView queue() {
        return source.stream();
    }

    @Override
    public long nextOffset() {
        return deliveryOffset;
    }

    /// Every kind of settlement only frees capacity for the next delivery.
    @Override
    public void settle(long first, long last, Settlement settlement) {
        unacked.subSet(first, true, last, true).clear();
        deliverAndRead();
    }

    @Override
    public void settle(long[] ranges, Settlement settlement) {
        for (int i = 0; i < ranges.length; i += 2) {
            unacked.subSet(ranges[i], true, ranges[i + 1], true).clear();
        }
        deliverAndRead();
    }

    @Override
    public void setCredit(long newCredit, @Nullable Runnable done) {
        credit = newCredit;
        onDrained = done;
        drainEnd = Long.MAX_VALUE;
        long epoch = ++creditEpoch;
        if (done != null) {
            var _ =
                    topics.currentOffsets(source.topic(), List.of(partition))
                            .thenAccept(
                                    found ->
                                            runOnEventLoop(
                                                    () ->
                                                            onDrainEnd(
                                                                    epoch,
                                                                    found.orElse(List.of()))));
        }
        runOnEventLoop(this::deliverAndRead);
    }

    private void onDrainEnd(long epoch, List<Offsets> found) {
        if (epoch == creditEpoch) {
            drainEnd = found.isEmpty() ? 0 : found.getFirst().committedEnd();
            deliverAndRead();
        }
    }

    @Override
    public void onWindowOpened() {
        deliverAndRead();
    }

    @Override
    public void claimWindowCredit(Runnable then) {
        deliverAndRead();
        then.run();
    }

    @Override
    public void cancel(Runnable done) {
        close();
        runOnEventLoop(done);
    }

    boolean isClosed() {
        return closed;
    }

    void close() {
        closed = true;
        readAhead.clear();
        releaseBudget();
    }

    private void runOnEventLoop(Runnable event) {
        try {
            executor.execute(event);
        } catch (RejectedExecutionException e) {
            // The event loop has shut down, and its connections are closed.
        }
    }
}
