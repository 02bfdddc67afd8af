package io.mainstay.messaging.queue.leader;

import io.mainstay.messaging.message.FieldTable;
import io.mainstay.messaging.message.FieldTableCodec;
import io.mainstay.messaging.message.StoredMessage;
import io.mainstay.messaging.queue.bodies.MessageLoader;
import io.mainstay.messaging.queue.command.MessageSequence;
import io.mainstay.messaging.queue.state.PriorityLevel;
import io.mainstay.messaging.queue.state.QueueEntry;
import io.mainstay.messaging.queue.state.QueueState;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;

/// Implements `x-message-deduplication`: drops a message while the queue has another one with the
/// same `x-deduplication-header`. Apply thread only.
///
/// The leader does this rather than the state machine, because it knows of an ack before the log
/// does. A new leader reads the queue's messages before it delivers any.
///
/// The number of keys in memory is limited. Before a message whose key did not fit is delivered, the queue is read again.
final class DuplicateFilter {
    private static final Logger LOG = LoggerFactory.getLogger(DuplicateFilter.class);
    private static final String ARGUMENT = "x-message-deduplication";
    private static final String HEADER = "x-deduplication-header";
    private static final int MAX_KEYS = 100_000;
    private static final int KEY_BYTES = 160;
    private static final int BATCH_MESSAGES = 1_024;

    /// @param key the digest of the header; `null` if there is none
    private record Scanned(long sequence, @Nullable UUID key) {}

    private record Unread(long sequence, QueueEntry entry) {}

    private final LeaderQueue queue;
    private final UnackedMessages unacked;
    private final QueueDispatcher dispatcher;
    private final Map<UUID, Long> sequences = new HashMap<>();
    private final Map<Long, UUID> keys = new HashMap<>();

    /// The next number to check, by priority.
    private final Map<Integer, Long> cursors = new HashMap<>();

    private boolean isReading;

    /// Whether a key has not fitted since the last scan began.
    private boolean isOverflowed;

    private boolean hasWarned;
    private long dropped;

    private DuplicateFilter(LeaderQueue queue, UnackedMessages unacked) {
        this.queue = queue;
        this.unacked = unacked;
        this.dispatcher = queue.dispatcher;
    }

    /// Returns `null` for a queue without the argument.
    static @Nullable DuplicateFilter of(LeaderQueue queue, UnackedMessages unacked) {
        return Boolean.parseBoolean(String.valueOf(queue.view.arguments().get(ARGUMENT)))
                ? new DuplicateFilter(queue, unacked)
                : null;
    }

    long dropped() {
        return dropped;
    }

    /// Whether every message is checked. Until then none may be delivered or dropped for overflow.
    boolean isCurrent() {
        QueueState state = queue.state();
        for (int priority : state.priorities()) {
            PriorityLevel level = state.levelOf(MessageSequence.of(priority, 0));
            if (level.nextLive(cursors.getOrDefault(priority, 0L)) < level.tail()) {
                return false;
            }
        }
        return true;
    }

    /// Checks the new messages. Those on disk are read first, and trigger another iteration.
    boolean catchUp(ReadyMessages ready) {
        if (isReading) {
            return false;
        }
        List<Unread> unread = new ArrayList<>();
        QueueState state = queue.state();
        for (int priority : ready.priorities()) {
            PriorityLevel level = state.levelOf(MessageSequence.of(priority, 0));
            for (long n = level.nextLive(cursors.getOrDefault(priority, 0L));
                    n < level.tail() && unread.size() < BATCH_MESSAGES;
                    n = level.nextLive(n + 1)) {
                Unread next = new Unread(MessageSequence.of(priority, n), level.entry(n));
                if (unread.isEmpty()
                        && dispatcher.messageLoader().cached(next.entry)
                                instanceof ByteBuffer bytes) {
                    check(new Scanned(next.sequence, keyOf(bytes)), ready);
                } else {
                    unread.add(next);
                }
            }
        }
        isReading = !unread.isEmpty();
        if (isReading) {
            read(unread, ready);
        }
        return !isReading;
    }

    private void read(List<Unread> unread, ReadyMessages ready) {
        MessageLoader loader = dispatcher.messageLoader();
        long id = queue.view.id();
        loader.executeRead(
                loader.isRemote(id, unread.getFirst().entry, DeliveryOwner.NONE),
                () -> {
                    List<Scanned> scanned = unread.stream().map(each -> load(id, each)).toList();
                    dispatcher.submit(
                            () -> {
                                isReading = false;
                                if (!queue.isClosed()) {
                                    scanned.forEach(each -> check(each, ready));
                                }
                            },
                            queue);
                });
    }

    /// Omits the chunks of a large body. Reader thread only.
    private Scanned load(long id, Unread message) {
        try {
            return new Scanned(
                    message.sequence,
                    keyOf(dispatcher.messageLoader().load(id, message.entry, DeliveryOwner.NONE)));
        } catch (IOException | RuntimeException unreadable) {
            // The message was purged meanwhile, or its delivery reports the error.
            return new Scanned(message.sequence, null);
        }
    }

    private static @Nullable UUID keyOf(ByteBuffer message) {
        Object value = new StoredMessage(message).decodeProperties().headers().get(HEADER);
        if (value instanceof Byte || value instanceof Short || value instanceof Integer) {
            value = ((Number) value).longValue();
        }
        if (value == null) {
            return null;
        }
        try {
            ByteBuffer digest =
                    ByteBuffer.wrap(
                            MessageDigest.getInstance("SHA-256")
                                    .digest(
                                            FieldTableCodec.encode(
                                                    FieldTable.EMPTY.with("", value))));
            return new UUID(digest.getLong(), digest.getLong());
        } catch (NoSuchAlgorithmException impossible) {
            throw new IllegalStateException(impossible);
        }
    }

    private void check(Scanned message, ReadyMessages ready) {
        long sequence = message.sequence;
        UUID key = message.key;
        cursors.put(MessageSequence.priority(sequence), MessageSequence.number(sequence) + 1);
        if (key == null || keys.containsKey(sequence) || !isPresent(sequence, ready)) {
            return;
        }
        Long original = sequences.get(key);
        if (original != null
                && (!isPresent(original, ready)
                        || (unacked.ownerOf(original) == null && queue.isExpired(original)))) {
            onRemoved(original);
            original = null;
        }
        if (original == null) {
            remember(sequence, key);
        } else if (unacked.ownerOf(sequence) == null) {
            ready.take(sequence);
            queue.remove(sequence);
            dispatcher.flushSettlements();
            dropped++;
        }
    }

    private boolean isPresent(long sequence, ReadyMessages ready) {
        return unacked.ownerOf(sequence) != null || ready.nextInLevel(sequence) == sequence;
    }

    private void remember(long sequence, UUID key) {
        isOverflowed |=
                keys.size() - unacked.size() >= MAX_KEYS / dispatcher.memory().readAheadDivisor();
        if (!isOverflowed || unacked.ownerOf(sequence) != null) {
            put(sequence, key);
        } else if (!hasWarned) {
            hasWarned = true;
            LOG.warn(
                    "Reached the limit of {} values of {} in {}; deliveries are slower until it shrinks",
                    keys.size(),
                    HEADER,
                    queue.displayName());
        }
    }

    private void put(long sequence, UUID key) {
        sequences.put(key, sequence);
        keys.put(sequence, key);
        dispatcher.memory().add(KEY_BYTES);
    }

    /// Returns whether the message's duplicates are dropped. If not, starts a scan, which triggers another iteration.
    ///
    /// @param isHead whether the messages after it are delivered next, so that their keys should replace the others
    boolean mayDeliver(long sequence, ByteBuffer message, boolean isHead) {
        if (cursors.isEmpty()) {
            return false;
        }
        if (!isOverflowed || keys.containsKey(sequence) || !(keyOf(message) instanceof UUID key)) {
            return true;
        }
        if (isHead) {
            List.copyOf(keys.keySet()).stream()
                    .filter(each -> unacked.ownerOf(each) == null)
                    .forEach(this::onRemoved);
        }
        if (!sequences.containsKey(key)) {
            put(sequence, key);
        }
        isOverflowed = false;
        cursors.clear();
        dispatcher.submit(() -> {}, queue);
        return false;
    }

    void onRemoved(long sequence) {
        if (keys.remove(sequence) instanceof UUID key) {
            sequences.remove(key);
            dispatcher.memory().add(-KEY_BYTES);
        }
    }

    void close() {
        List.copyOf(keys.keySet()).forEach(this::onRemoved);
    }
}
