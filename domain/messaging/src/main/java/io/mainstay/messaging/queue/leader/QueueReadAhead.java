package io.mainstay.messaging.queue.leader;

import io.mainstay.common.memory.HeapSize;
import io.mainstay.kernel.tier.RemoteReadException;
import io.mainstay.messaging.message.StoredMessage;
import io.mainstay.messaging.queue.bodies.MessageLoader;
import io.mainstay.messaging.queue.state.QueueEntry;
import io.mainstay.messaging.queue.state.QueueMemory;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.LongUnaryOperator;

/// Supplies the bytes of a queue's next messages. Recently published messages come from memory. For
/// the others, a reader thread reads ahead from disk, and delivery resumes when they are loaded.
/// Apply thread only.
final class QueueReadAhead {

    private static final Logger LOG = LoggerFactory.getLogger(QueueReadAhead.class);
    private static final int READ_AHEAD_MESSAGES = 1_024;
    private static final long READ_AHEAD_BYTES = 1 << 20;

    /// Consumers that scan at different positions keep this many batches between them.
    private static final int SCAN_BATCHES = 4;

    /// The heap overhead per message.
    private static final int OVERHEAD_BYTES = 128;

    /// Shared by all raft groups, since one message may be routed to several.
    private static final LargeMessageInterner INTERNER = new LargeMessageInterner();

    private final QueueDispatcher dispatcher;
    private final LeaderQueue queue;

    /// Loaded messages by sequence. Kept until delivered or removed, because no consumer may have
    /// capacity now.
    private final LinkedHashMap<Long, ByteBuffer> fetched = new LinkedHashMap<>();

    private int lastBatchSize;
    private boolean fetching;
    private boolean closed;

    /// Scans that found a read in progress, in order of arrival. Serving them in that order keeps a long scan from starving the others.
    private final LinkedHashMap<Long, LongUnaryOperator> waitingScans = new LinkedHashMap<>();

    /// Unreadable messages that the queue has not skipped yet. It can only skip its head message.
    private final Set<Long> unreadable = new HashSet<>();

    private record ReadRequest(long sequence, QueueEntry entry, long[] chunks) {}

    QueueReadAhead(QueueDispatcher dispatcher, LeaderQueue queue) {
        this.dispatcher = dispatcher;
        this.queue = queue;
    }

    /// Returns the message's bytes, or `null`. After `null`, the queue runs again when the bytes
    /// are loaded or a consumer regains capacity.
    ///
    /// @param hasCapacity whether a consumer would accept the message; if not, nothing is read
    @Nullable ByteBuffer getOrFetch(long sequence, QueueEntry entry, BooleanSupplier hasCapacity) {
        ByteBuffer buffered = fetched.get(sequence);
        if (buffered != null) {
            return buffered;
        }
        ByteBuffer cached = dispatcher.messageLoader().cached(entry);
        if (cached == null && !fetching && hasCapacity.getAsBoolean()) {
            fetch();
        }
        return cached;
    }

    /// Like [#getOrFetch], for a message anywhere in the queue.
    ///
    /// @param nextFrom returns the first message to read ahead from a sequence on
    @Nullable StoredMessage getOrScan(long sequence, LongUnaryOperator nextFrom) {
        ByteBuffer bytes = getOrFetch(sequence, queue.entry(sequence), () -> false);
        if (bytes != null) {
            return new StoredMessage(bytes);
        }
        if (!fetching || waitingScans.size() < READ_AHEAD_MESSAGES) {
            waitingScans.putIfAbsent(sequence, nextFrom);
        }
        while (!fetching) {
            Map.Entry<Long, LongUnaryOperator> scan = waitingScans.pollFirstEntry();
            if (scan.getKey() == sequence || !fetched.containsKey(scan.getKey())) {
                fetchFrom(scan.getKey(), scan.getValue());
            }
        }
        return null;
    }

    private void fetchFrom(long first, LongUnaryOperator nextFrom) {
        int divisor = dispatcher.memory().readAheadDivisor();
        List<Long> batch = new ArrayList<>();
        long bytes = 0;
        for (long sequence = nextFrom.applyAsLong(first);
                sequence != ReadyMessages.NONE
                        && batch.size() < READ_AHEAD_MESSAGES / divisor
                        && bytes < READ_AHEAD_BYTES / divisor;
                sequence = nextFrom.applyAsLong(sequence + 1)) {
            if (queue.contains(sequence)) {
                batch.add(sequence);
                QueueEntry entry = queue.entry(sequence);
                bytes += Math.max(entry.bytes(), entry.bodyBytes());
            }
        }
        // The newest batch always stays, because its consumer may not have had its turn yet.
        long keptBytes = 0;
        int kept = 0;
        for (var loaded : List.copyOf(fetched.reversed().entrySet())) {
            keptBytes += heapBytes(loaded.getValue());
            if (++kept > lastBatchSize && keptBytes > SCAN_BATCHES * READ_AHEAD_BYTES / divisor) {
                evict(loaded.getKey());
            }
        }
        startRead(batch);
    }

    /// Evicts a message that was delivered or removed.
    void evict(long sequence) {
        ByteBuffer evicted = fetched.isEmpty() ? null : fetched.remove(sequence);
        if (evicted != null) {
            dispatcher.memory().add(-heapBytes(evicted));
        }
    }

    /// Evicts large messages if memory is short. Call it when no consumer can take one: they would
    /// otherwise stay for as long as the consumers stall.
    void evictLargeUnderPressure() {
        if (!fetched.isEmpty() && dispatcher.memory().pressure() != QueueMemory.Pressure.NORMAL) {
            long maxBytes = dispatcher.memory().maxWaitingBytes();
            fetched.entrySet().stream()
                    .filter(each -> each.getValue().capacity() > maxBytes)
                    .map(Map.Entry::getKey)
                    .toList()
                    .forEach(this::evict);
        }
    }

    boolean isFetching() {
        return fetching;
    }

    boolean isEmpty() {
        return fetched.isEmpty();
    }

    /// Evicts everything, because the queue has no ready messages left.
    void evictAll() {
        fetched.values().forEach(evicted -> dispatcher.memory().add(-heapBytes(evicted)));
        fetched.clear();
        waitingScans.clear();
    }

    /// Called when the queue is deleted or leadership is lost. The results of reads in progress are
    /// discarded.
    void close() {
        closed = true;
        evictAll();
    }

    private static long heapBytes(ByteBuffer message) {
        return message.capacity() + HeapSize.paddingOf(message.capacity()) + OVERHEAD_BYTES;
    }

    private void fetch() {
        int divisor = dispatcher.memory().readAheadDivisor();
        List<Long> upcoming =
                queue.upcoming(READ_AHEAD_MESSAGES / divisor, READ_AHEAD_BYTES / divisor);
        Set<Long> next = new HashSet<>(upcoming);
        for (long kept : List.copyOf(fetched.keySet())) {
            if (!next.contains(kept)) {
                evict(kept);
            }
        }
        startRead(upcoming);
    }

    private void startRead(List<Long> upcoming) {
        fetching = true;
        List<ReadRequest> requests =
                upcoming.stream()
                        .filter(sequence -> !fetched.containsKey(sequence))
                        .filter(sequence -> !unreadable.contains(sequence))
                        .map(this::readRequest)
                        .toList();
        lastBatchSize = requests.size();
        MessageLoader loader = dispatcher.messageLoader();
        boolean remote =
                requests.stream()
                        .anyMatch(
                                request ->
                                        loader.isRemote(
                                                queue.view.id(), request.entry, request.chunks));
        loader.executeRead(remote, () -> read(requests));
    }

    private ReadRequest readRequest(long sequence) {
        QueueEntry entry = queue.entry(sequence);
        return new ReadRequest(sequence, entry, dispatcher.messageLoader().chunksOf(entry));
    }

    /// Reader thread only.
    private void read(List<ReadRequest> requests) {
        Map<Long, ByteBuffer> found = new HashMap<>();
        for (ReadRequest request : requests) {
            try {
                ByteBuffer message =
                        dispatcher
                                .messageLoader()
                                .load(queue.view.id(), request.entry, request.chunks);
                // Copy the message, so that it does not retain the whole batch it was written in.
                found.put(
                        request.sequence,
                        request.chunks.length > 0
                                ? INTERNER.adopt(message)
                                : INTERNER.copyOf(message));
            } catch (RemoteReadException e) {
                dispatcher.submit(
                        () -> {
                            cacheAll(found);
                            dispatcher.retryLater(() -> fetching = false, queue);
                        },
                        queue);
                return;
            } catch (IOException | RuntimeException e) {
                dispatcher.submit(() -> onReadFailed(request.sequence, e), queue);
            }
        }
        dispatcher.submit(
                () -> {
                    fetching = false;
                    cacheAll(found);
                },
                queue);
    }

    private void cacheAll(Map<Long, ByteBuffer> found) {
        if (!closed) {
            found.forEach(this::cache);
        }
    }

    private void cache(long sequence, ByteBuffer message) {
        ByteBuffer previous = fetched.put(sequence, message);
        dispatcher.memory().add(heapBytes(message) - (previous == null ? 0 : heapBytes(previous)));
    }

    private void onReadFailed(long sequence, Exception cause) {
        if (!queue.contains(sequence)) {
            // The message was settled during the read, so its payload may have been released.
            return;
        }
        LOG.error(
                "Queue '{}' in vhost '{}': cannot read message {}; it is skipped and remains until the queue is purged or"
                        + " deleted. Run 'mainstay journal verify': {}",
                queue.view.name(),
                queue.view.vhost(),
                sequence,
                cause.toString());
        unreadable.add(sequence);
    }

    /// Returns whether the message is unreadable, and clears that mark.
    boolean removeIfUnreadable(long sequence) {
        return !unreadable.isEmpty() && unreadable.remove(sequence);
    }

    boolean isUnreadable(long sequence) {
        return !unreadable.isEmpty() && unreadable.contains(sequence);
    }
}
