package io.mainstay.messaging.queue.leader;

import io.mainstay.common.Result;
import io.mainstay.messaging.api.MessagingError;
import io.mainstay.messaging.api.QueueSession.CountOutcome;
import io.mainstay.messaging.api.QueueSession.GetOutcome;
import io.mainstay.messaging.api.QueueSession.Settlement;
import io.mainstay.messaging.api.QueueSession.StreamOffset;
import io.mainstay.messaging.api.QueueSettings;
import io.mainstay.messaging.api.QueueStats;
import io.mainstay.messaging.api.QueueView;
import io.mainstay.messaging.queue.command.QueueCommand;
import io.mainstay.messaging.queue.state.PriorityLevel;
import io.mainstay.messaging.queue.state.QueueEntry;
import io.mainstay.messaging.queue.state.QueueState;
import io.mainstay.messaging.queue.state.RejectedMessage;
import io.mainstay.platform.DiscardReason;

import org.jspecify.annotations.Nullable;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/// A stream on its leader. Its messages remain for all consumers until age or size retention
/// removes them. Apply thread only.
///
/// A message's offset is its number in the only priority level, so it is the same on every replica
/// and after every restart. Consumers share only the disk, and each has its own offset. An ack
/// frees capacity for the next delivery and is not logged.
class StreamQueue extends AbstractLeaderQueue {

    /// Limits the deliveries per iteration, so that other queues are not starved.
    private static final int MAX_DELIVERIES_PER_ITERATION = 1_000;

    /// Limits the deliveries to one reader per iteration, so that other readers are not starved.
    private static final int MAX_DELIVERIES_PER_READER = 100;

    /// Limits one stream's concurrent disk reads, because all queues share the reader threads.
    private static final int MAX_CONCURRENT_READS = 2;

    /// The approximate read-ahead budget in body bytes for all readers together, followed by the
    /// bounds per reader.
    private static final long READ_AHEAD_BYTES = 16 << 20;

    private static final long MIN_READ_AHEAD_BYTES = 64 << 10;
    private static final long MAX_READ_AHEAD_BYTES = 1 << 20;

    private static final long RETENTION_INTERVAL_MS = 1_000;

    private @Nullable QueueState state;
    private final Map<DeliveryOwner, StreamReader> readers = new LinkedHashMap<>();

    /// The readers that may be able to progress, in serving order. The others wait for an ack, for
    /// connection capacity, for a disk read or for a message.
    private final ArrayDeque<StreamReader> runQueue = new ArrayDeque<>();

    private int activeReads;
    private final ArrayDeque<Runnable> waitingReads = new ArrayDeque<>();
    private long truncatedUpTo;
    private long lastRetentionMs;
    private long knownTail;
    private long published;
    private long delivered;
    private long acked;

    StreamQueue(QueueDispatcher dispatcher, QueueView view) {
        super(dispatcher, view);
    }

    @Override
    void onOpened(QueueState opened) {
        if (state != opened) {
            state = opened;
            readers.values().forEach(this::markRunnable);
        }
    }

    @Override
    void onTakenOver(QueueState current) {
        super.onTakenOver(current);
        PriorityLevel level = level();
        knownTail = level == null ? 0 : level.tail();
    }

    @Override
    void onApplied() {
        PriorityLevel level = level();
        if (level != null && level.tail() > knownTail) {
            readers.values().forEach(this::markRunnable);
            published += level.tail() - knownTail;
            knownTail = level.tail();
        }
    }

    /// Detaches the replicated state.
    void clearState() {
        state = null;
    }

    /// Returns the stream's messages; `null` before the first publish and after the stream is
    /// closed.
    @Nullable PriorityLevel level() {
        QueueState current = state;
        return current == null ? null : current.level(0);
    }

    // --- delivering ------------------------------------------------------------------------------

    @Override
    boolean deliver() {
        PriorityLevel level = level();
        if (level == null) {
            runQueue.forEach(reader -> reader.consumer.completeDrain(dispatcher));
            return false;
        }
        int left = MAX_DELIVERIES_PER_ITERATION;
        for (int i = runQueue.size(); i > 0 && left > 0; i--) {
            StreamReader reader = runQueue.remove();
            reader.runnable = false;
            int max = Math.min(left, MAX_DELIVERIES_PER_READER);
            int count = reader.deliver(level, max);
            if (count > 0) {
                dispatcher.markForFlush(reader.consumer.outbox);
            }
            if (count == max) {
                markRunnable(reader);
            }
            delivered += count;
            left -= count;
        }
        applyRetention(level);
        return !runQueue.isEmpty();
    }

    /// Adds the reader to the run queue.
    void markRunnable(StreamReader reader) {
        if (!reader.runnable && readers.containsKey(reader.consumer)) {
            reader.runnable = true;
            runQueue.add(reader);
        }
    }

    /// Returns the read-ahead limit for one reader.
    long readAheadBytes() {
        return Math.clamp(
                READ_AHEAD_BYTES / Math.max(1, readers.size()),
                MIN_READ_AHEAD_BYTES,
                MAX_READ_AHEAD_BYTES);
    }

    /// Runs `work` on a reader thread once a slot is free. [#onReadCompleted] must be called
    /// afterwards.
    void scheduleRead(Runnable work) {
        if (activeReads < MAX_CONCURRENT_READS) {
            activeReads++;
            dispatcher.messageLoader().executeRead(work);
        } else {
            waitingReads.add(work);
        }
    }

    void onReadCompleted() {
        Runnable next = waitingReads.poll();
        if (next == null) {
            activeReads--;
        } else {
            dispatcher.messageLoader().executeRead(next);
        }
    }

    // --- retention -------------------------------------------------------------------------------

    /// Truncates messages that exceed the age limit or the size limit. The size limit never removes
    /// the newest message.
    void applyRetention(PriorityLevel level) {
        if (level.live() == 0) {
            return;
        }
        QueueSettings settings = view.settings();
        long now = dispatcher.nowMs();
        boolean overSizeLimit =
                settings.maxBytes() >= 0 && level.bytes() > settings.maxBytes() && level.live() > 1;
        long expiresMs =
                settings.maxAgeMs() < 0
                        ? Long.MAX_VALUE
                        : level.entry(level.floor()).timeMs() + settings.maxAgeMs();
        long retentionMs = dispatcher.retentionTimeMs();
        boolean isExpired = expiresMs <= retentionMs;
        // While retention ignores a gap in the time, the message may be due at any moment.
        long dueMs =
                overSizeLimit || isExpired
                        ? now
                        : Math.max(expiresMs, now + (expiresMs <= now ? RETENTION_INTERVAL_MS : 0));
        if (dueMs == Long.MAX_VALUE) {
            return;
        }
        lastRetentionMs = Math.min(lastRetentionMs, now);
        dueMs = Math.max(dueMs, lastRetentionMs + RETENTION_INTERVAL_MS);
        if (dueMs > now) {
            dispatcher.wake(this, dueMs);
            return;
        }
        long upTo = level.floor();
        if (overSizeLimit) {
            upTo = Math.min(level.firstWithin(settings.maxBytes()), level.tail() - 1);
        }
        if (isExpired) {
            upTo = Math.max(upTo, level.firstSince(retentionMs - settings.maxAgeMs() + 1));
        }
        lastRetentionMs = now;
        recordDiscard(
                DiscardReason.STREAM_RETENTION, upTo - Math.max(level.floor(), truncatedUpTo));
        truncatedUpTo = Math.max(truncatedUpTo, upTo);
        dispatcher.enqueueCommand(new QueueCommand.Truncate(view.id(), upTo));
        dispatcher.wake(this, now + RETENTION_INTERVAL_MS);
    }

    /// The following iteration applies retention.
    @Override
    void onWakeUp() {}

    // --- client requests ------------------------------------------------------------------------

    /// A stream does not expire.
    @Override
    void markUsed() {}

    /// A stream never rejects a publish.
    @Override
    void onPublishRejected(RejectedMessage message) {}

    /// A stream has no exclusive consumers.
    @Override
    Result.@Nullable Rejected<?> addConsumer(QueueConsumerState consumer) {
        addReader(consumer);
        return null;
    }

    /// A cancelled consumer needs no state here: its unacked deliveries do not affect other
    /// consumers.
    @Override
    Result.@Nullable Rejected<?> resumeConsumer(QueueConsumerState consumer, ResumeState resume) {
        QueueConsumerState previous = resume.previousState();
        if (previous != null) {
            removeConsumer(previous, () -> {});
        }
        if (!resume.cancelled()) {
            addReader(consumer);
            restoreUnacked(consumer, resume.unacked(), null);
        }
        return null;
    }

    @Override
    void restoreUnacked(DeliveryOwner owner, long[] ranges, @Nullable DeliveryOwner previous) {
        StreamReader reader = readers.get(owner);
        if (reader != null) {
            reader.restoreUnacked(ranges);
        }
    }

    private void addReader(QueueConsumerState consumer) {
        StreamReader reader =
                new StreamReader(dispatcher, this, consumer, startOffset(consumer.spec.offset()));
        readers.put(consumer, reader);
        markRunnable(reader);
        attachSession(consumer.outbox);
        consumer.notifySubscribed(consumer.nextOffset);
        dispatcher.markForFlush(consumer.outbox);
    }

    /// A future timestamp starts at the next message. A future offset is waited for.
    private long startOffset(StreamOffset offset) {
        PriorityLevel level = level();
        if (level == null) {
            return offset instanceof StreamOffset.At(long number) ? Math.max(0, number) : 0;
        }
        return switch (offset) {
            case StreamOffset.First _ -> level.floor();
            case StreamOffset.Last _ -> Math.max(level.floor(), level.tail() - 1);
            case StreamOffset.Next _ -> level.tail();
            case StreamOffset.At(long number) -> Math.max(number, level.floor());
            case StreamOffset.Since(long timeMs) -> level.firstSince(timeMs);
        };
    }

    @Override
    boolean removeConsumer(QueueConsumerState consumer, Runnable onDeleted) {
        StreamReader reader = readers.remove(consumer);
        if (reader != null) {
            runQueue.remove(reader);
            reader.close();
        }
        return true;
    }

    @Override
    void onWindowOpened(QueueConsumerState consumer) {
        StreamReader reader = readers.get(consumer);
        if (reader != null) {
            markRunnable(reader);
        }
    }

    @Override
    void get(BasicGetOwner getOwner, boolean autoAck, int maxBodyBytes, Consumer<GetOutcome> done) {
        GetOutcome rejected =
                new GetOutcome.Failed(
                        MessagingError.PRECONDITION_FAILED,
                        "basic.get not supported by stream queues " + displayName());
        getOwner.outbox.add(() -> done.accept(rejected));
        dispatcher.markForFlush(getOwner.outbox);
    }

    /// Any kind of settlement frees capacity for the next delivery.
    @Override
    void settle(DeliveryOwner owner, long first, long last, Settlement settlement) {
        StreamReader reader = readers.get(owner);
        if (reader != null) {
            acked += reader.settle(first, last);
            markRunnable(reader);
        }
    }

    @Override
    void settle(DeliveryOwner owner, long sequence, Settlement settlement) {
        settle(owner, sequence, sequence, settlement);
    }

    @Override
    boolean logsAcks() {
        return false;
    }

    @Override
    boolean takeForTransaction(DeliveryOwner owner, long sequence, boolean isAck) {
        return false;
    }

    @Override
    void onTransactionCommitted(long sequence) {}

    @Override
    void onTransactionFailed(long sequence) {}

    @Override
    void onTransactionRetried(DeliveryOwner owner, long sequence) {}

    /// Returns the oldest messages.
    @Override
    List<QueuePeek.PeekedEntry> peek(int max, long maxBytes) {
        List<QueuePeek.PeekedEntry> oldest = new ArrayList<>();
        PriorityLevel level = level();
        long bytes = 0;
        for (long number = level == null ? 0 : level.floor();
                level != null && number < level.tail() && oldest.size() < max && bytes < maxBytes;
                number++) {
            QueueEntry entry = level.entry(number);
            bytes += entry.bodyBytes();
            oldest.add(new QueuePeek.PeekedEntry(number, false, 0, entry));
        }
        return oldest;
    }

    @Override
    CountOutcome purge() {
        return new CountOutcome.Rejected(
                MessagingError.PRECONDITION_FAILED,
                "queue.purge not supported by stream queues " + displayName());
    }

    /// A stream can be deleted regardless of its consumers and messages.
    @Override
    String deleteBlocker(boolean ifUnused, boolean ifEmpty) {
        return "";
    }

    @Override
    void closeSession(SessionOutbox outbox, CompletionCountdown left) {
        for (StreamReader reader : List.copyOf(readers.values())) {
            if (reader.consumer.outbox == outbox) {
                removeConsumer(reader.consumer, () -> {});
            }
        }
    }

    @Override
    void shutDown(Result.Rejected<?> rejection) {
        for (StreamReader reader : readers.values()) {
            reader.consumer.notifyCancelled(
                    rejection.message(), rejection.reason() == MessagingError.INACCESSIBLE);
            dispatcher.markForFlush(reader.consumer.outbox);
            reader.close();
        }
        runQueue.clear();
        readers.clear();
        waitingReads.clear();
        state = null;
        detachAllSessions();
    }

    boolean hasReaders() {
        return !readers.isEmpty();
    }

    /// Returns only the consumer-related stats.
    QueueStats readerStats() {
        return new QueueStats(0, 0, 0, readers.size(), 0, 0, delivered, acked, 0, 0);
    }

    @Override
    QueueStats stats() {
        PriorityLevel level = level();
        QueueState current = state;
        return new QueueStats(
                level == null ? 0 : level.live(),
                0,
                level == null ? 0 : level.bytes(),
                readers.size(),
                level == null ? 0 : level.tail(),
                published,
                delivered,
                acked,
                0,
                current == null ? 0 : duplicates(current));
    }
}
