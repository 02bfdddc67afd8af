package io.mainstay.messaging.queue.leader;

import io.mainstay.messaging.queue.state.QueueEntry;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;

/// The bytes of a queue's next messages: from memory if they were published lately; otherwise a reader fetches the next ones from the disk, and the
/// queue goes on when they are here. Apply thread only.
final class QueueReadAhead {

    private static final Logger LOG = LoggerFactory.getLogger(QueueReadAhead.class);
    private static final int READ_AHEAD_MESSAGES = 1_024;
    private static final long READ_AHEAD_BYTES = 1 << 20;

    /// Of them, when memory is short, and when it is scarce.
    private static final int HIGH_PRESSURE_DIVISOR = 8;

    private static final int CRITICAL_PRESSURE_DIVISOR = 128;

    /// What a message takes beside its bytes.
    private static final int OVERHEAD_BYTES = 128;

    private final QueueDispatcher dispatcher;
    private final LeaderQueue queue;

    /// By sequence; kept until the message is delivered or gone, since nobody may have room for it now.
    private final Map<Long, ByteBuffer> fetched = new HashMap<>();

    private boolean fetching;
    private boolean closed;

    /// Messages that cannot be read and have not been put aside: only the queue's next one can be.
    private final Set<Long> unreadable = new HashSet<>();

    private record ReadRequest(long sequence, QueueEntry entry, long[] chunks) {}

    QueueReadAhead(QueueDispatcher dispatcher, LeaderQueue queue) {
        this.dispatcher = dispatcher;
        this.queue = queue;
    }

    /// The bytes, or `null`: then the queue is called again when they are here, or when somebody
    /// has room who has none now.
    ///
    /// @param hasCapacity whether somebody would take them: for nobody nothing is read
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

    /// The message is delivered, or gone.
    void evict(long sequence) {
        ByteBuffer evicted = fetched.isEmpty() ? null : fetched.remove(sequence);
        if (evicted != null) {
            dispatcher.memory().add(-heapBytes(evicted));
        }
    }

    /// Nothing of the queue is ready any more.
    void evictAll() {
        fetched.values().forEach(evicted -> dispatcher.memory().add(-heapBytes(evicted)));
        fetched.clear();
    }

    /// The queue is gone, or not led here any more: what is still being read is not kept.
    void close() {
        closed = true;
        evictAll();
    }

    private static long heapBytes(ByteBuffer message) {
        return message.capacity() + OVERHEAD_BYTES;
    }

    private void fetch() {
        fetching = true;
        int divisor =
                switch (dispatcher.memory().pressure()) {
                    case NORMAL -> 1;
                    case HIGH -> HIGH_PRESSURE_DIVISOR;
                    case CRITICAL -> CRITICAL_PRESSURE_DIVISOR;
                };
        List<Long> upcoming = queue.upcoming(READ_AHEAD_MESSAGES / divisor, READ_AHEAD_BYTES / divisor);
        Set<Long> next = new HashSet<>(upcoming);
        for (long kept : List.copyOf(fetched.keySet())) {
            if (!next.contains(kept)) {
                evict(kept);
            }
        }
        List<ReadRequest> requests =
                upcoming.stream()
                        .filter(sequence -> !fetched.containsKey(sequence))
                        .filter(sequence -> !unreadable.contains(sequence))
                        .map(this::readRequest)
                        .toList();
        dispatcher.messageLoader().executeRead(() -> read(requests));
    }

    private ReadRequest readRequest(long sequence) {
        QueueEntry entry = queue.entry(sequence);
        return new ReadRequest(sequence, entry, dispatcher.messageLoader().chunksOf(entry));
    }

    /// Reader thread.
    private void read(List<ReadRequest> requests) {
        Map<Long, ByteBuffer> found = new HashMap<>();
        for (ReadRequest request : requests) {
            try {
                ByteBuffer message = dispatcher.messageLoader().load(request.entry, request.chunks);
                // What waits must not hold the whole batch in which it was written.
                found.put(
                        request.sequence,
                        ByteBuffer.allocate(message.remaining()).put(message.duplicate()).flip());
            } catch (IOException | RuntimeException e) {
                dispatcher.submit(() -> onReadFailed(request.sequence, e), queue);
            }
        }
        dispatcher.submit(
                () -> {
                    fetching = false;
                    if (!closed) {
                        found.forEach(this::cache);
                    }
                },
                queue);
    }

    private void cache(long sequence, ByteBuffer message) {
        ByteBuffer previous = fetched.put(sequence, message);
        dispatcher.memory().add(heapBytes(message) - (previous == null ? 0 : heapBytes(previous)));
    }

    private void onReadFailed(long sequence, Exception cause) {
        if (!queue.contains(sequence)) {
            // It was settled while it was read, and what is not needed is let go.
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

    /// Whether the message cannot be read; it is not asked about again.
    boolean removeIfUnreadable(long sequence) {
        return !unreadable.isEmpty() && unreadable.remove(sequence);
    }
}
