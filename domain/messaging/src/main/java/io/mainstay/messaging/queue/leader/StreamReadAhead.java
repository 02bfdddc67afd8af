package io.mainstay.messaging.queue.leader;

import io.mainstay.common.memory.HeapSize;
import io.mainstay.kernel.tier.RemoteReadException;
import io.mainstay.messaging.message.StoredMessage;
import io.mainstay.messaging.queue.state.EntryBlock;
import io.mainstay.messaging.queue.state.PriorityLevel;
import io.mainstay.messaging.queue.state.QueueEntry;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;

/// Supplies the next messages of one stream consumer. Recent messages come from memory. For the
/// others, a reader thread loads index entries and bytes from disk in batches, and delivery resumes
/// when they are loaded. Apply thread only, except where noted.
final class StreamReadAhead {

    private static final Logger LOG = LoggerFactory.getLogger(StreamReadAhead.class);

    /// Starts small, so that a consumer that reads one message and leaves causes little I/O.
    private static final int INITIAL_BATCH_MESSAGES = 32;

    private static final int MAX_BATCH_MESSAGES = 1_024;

    /// A message is skipped after this many failed reads.
    private static final int MAX_ATTEMPTS = 3;

    /// The heap overhead per message.
    private static final int OVERHEAD_BYTES = 128;

    private static final long[] NO_CHUNKS = new long[0];

    private final QueueDispatcher dispatcher;
    private final StreamQueue queue;
    private final StreamReader reader;

    /// Loaded messages in offset order, starting at `firstOffset`.
    private final ArrayDeque<StoredMessage> fetched = new ArrayDeque<>();

    private long firstOffset;
    private long heldBytes;
    private boolean fetching;
    private boolean closed;
    private @Nullable EntryBlock block;
    private int batchMessages = INITIAL_BATCH_MESSAGES;
    private int failures;

    /// The result of one read.
    ///
    /// @param large the entry after the loaded messages, if it is chunked; only the apply thread
    ///     can locate its chunks
    /// @param failure the error that ended the read
    private record ReadResult(
            List<StoredMessage> messages,
            @Nullable QueueEntry large,
            @Nullable Exception failure) {}

    StreamReadAhead(QueueDispatcher dispatcher, StreamQueue queue, StreamReader reader) {
        this.dispatcher = dispatcher;
        this.queue = queue;
        this.reader = reader;
    }

    /// Returns the message, or `null` if it must be loaded first; the stream then runs again when
    /// it is. Offsets must not decrease between calls.
    @Nullable StoredMessage peek(PriorityLevel level, long offset) {
        while (!fetched.isEmpty() && firstOffset < offset) {
            advance(firstOffset);
        }
        if (!fetched.isEmpty()) {
            return fetched.peek();
        }
        if (fetching) {
            return null;
        }
        if (level.isInHeap(offset)) {
            ByteBuffer cached = dispatcher.messageLoader().cached(level.entry(offset));
            if (cached != null) {
                return new StoredMessage(cached);
            }
        }
        fetch(level, offset);
        return null;
    }

    /// Removes the message from [#peek] after it was delivered.
    void advance(long offset) {
        if (!fetched.isEmpty() && firstOffset == offset) {
            count(-heapBytes(fetched.remove()));
            firstOffset++;
        }
    }

    /// Drops the loaded messages, which [#peek] then reads again.
    void evictAll() {
        fetched.clear();
        count(-heldBytes);
    }

    /// Whether it holds more than may wait for a stalled consumer.
    boolean isExcessive() {
        return heldBytes > 0 && heldBytes > dispatcher.memory().maxWaitingBytes();
    }

    /// Also discards the result of a read in progress.
    void close() {
        closed = true;
        evictAll();
    }

    private void count(long change) {
        if (change != 0) {
            heldBytes += change;
            dispatcher.memory().add(change);
        }
    }

    private static long heapBytes(StoredMessage message) {
        return HeapSize.ofBytes(message.bytes().remaining()) + OVERHEAD_BYTES;
    }

    private void fetch(PriorityLevel level, long offset) {
        EntryBlock known = block;
        EntryBlock entries = known == null || offset >= known.end() ? level.blockOf(offset) : known;
        block = entries;
        int max = batchMessages;
        long maxBytes = Math.min(queue.readAheadBytes(), dispatcher.memory().maxWaitingBytes() / 2);
        fetching = true;
        queue.scheduleRead(() -> read(entries, offset, max, maxBytes, false));
    }

    /// Reader thread only.
    private void read(
            EntryBlock entries, long offset, int max, long maxBytes, boolean onRemoteThread) {
        List<StoredMessage> found = new ArrayList<>();
        QueueEntry large = null;
        Exception failure = null;
        try {
            long bytes = 0;
            for (QueueEntry entry : entries.read(offset, max)) {
                if (entry.isChunked()) {
                    large = entry;
                    break;
                }
                if (!onRemoteThread
                        && dispatcher.messageLoader().isRemote(queue.view.id(), entry, NO_CHUNKS)) {
                    dispatcher.submit(queue::onReadCompleted, queue);
                    dispatcher
                            .messageLoader()
                            .executeRead(true, () -> read(entries, offset, max, maxBytes, true));
                    return;
                }
                found.add(copy(dispatcher.messageLoader().load(queue.view.id(), entry, NO_CHUNKS)));
                bytes += entry.bytes();
                if (bytes >= maxBytes) {
                    break;
                }
            }
        } catch (IOException | RuntimeException e) {
            failure = e;
        }
        ReadResult result = new ReadResult(found, large, failure);
        dispatcher.submit(() -> onFetched(offset, result, onRemoteThread), queue);
    }

    /// Copies the message, so that it does not retain the whole batch it was written in.
    private static StoredMessage copy(ByteBuffer message) {
        return new StoredMessage(ByteBuffer.allocate(message.remaining()).put(message).flip());
    }

    /// @param remote whether the read used the object store. It then held none of the stream's read slots, which local reads wait for
    private void onFetched(long offset, ReadResult found, boolean remote) {
        fetching = false;
        if (!remote) {
            queue.onReadCompleted();
        }
        if (closed) {
            return;
        }
        queue.markRunnable(reader);
        PriorityLevel level = queue.level();
        if (level == null || level.floor() > offset) {
            // The message was truncated meanwhile, and its files may be deleted.
            block = null;
        } else if (!found.messages.isEmpty()) {
            fetched.addAll(found.messages);
            count(found.messages.stream().mapToLong(StreamReadAhead::heapBytes).sum());
            firstOffset = offset;
            failures = 0;
            batchMessages = Math.min(MAX_BATCH_MESSAGES, batchMessages * 2);
        } else if (found.large != null) {
            fetchLarge(offset, found.large);
        } else if (found.failure != null) {
            onReadFailed(offset, found.failure);
        }
    }

    private void fetchLarge(long offset, QueueEntry entry) {
        long[] chunks = dispatcher.messageLoader().chunksOf(entry);
        fetching = true;
        boolean remote = dispatcher.messageLoader().isRemote(queue.view.id(), entry, chunks);
        Runnable read =
                () -> {
                    ReadResult found;
                    try {
                        StoredMessage message =
                                new StoredMessage(
                                        dispatcher
                                                .messageLoader()
                                                .load(queue.view.id(), entry, chunks));
                        found = new ReadResult(List.of(message), null, null);
                    } catch (IOException | RuntimeException e) {
                        found = new ReadResult(List.of(), null, e);
                    }
                    ReadResult result = found;
                    dispatcher.submit(() -> onFetched(offset, result, remote), queue);
                };
        if (remote) {
            dispatcher.messageLoader().executeRead(true, read);
        } else {
            queue.scheduleRead(read);
        }
    }

    private void onReadFailed(long offset, Exception cause) {
        // The cached index block may be stale.
        block = null;
        if (cause instanceof RemoteReadException || ++failures < MAX_ATTEMPTS) {
            fetching = true;
            dispatcher.retryLater(
                    () -> {
                        fetching = false;
                        queue.markRunnable(reader);
                    },
                    queue);
            return;
        }
        failures = 0;
        LOG.error(
                "Queue '{}' in vhost '{}': cannot read the message at offset {}; consumer '{}' skips it. Run 'mainstay journal verify': {}",
                queue.view.name(),
                queue.view.vhost(),
                offset,
                reader.consumer.spec.tag(),
                cause.toString());
        reader.skip(offset);
    }
}
