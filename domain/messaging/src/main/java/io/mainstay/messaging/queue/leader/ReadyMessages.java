package io.mainstay.messaging.queue.leader;

import io.mainstay.messaging.queue.command.MessageSequence;
import io.mainstay.messaging.queue.state.PriorityLevel;
import io.mainstay.messaging.queue.state.QueueState;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;

/// Tracks a queue's ready messages in delivery order: the highest priority first. Within a priority
/// level, requeued messages, which are older, precede those that were never delivered.
final class ReadyMessages {

    static final long NONE = -1;

    /// The position before all messages, for [#nextFrom].
    static final long START = MessageSequence.of(255, 0);

    /// Limits the separate runs of messages that consumers may skip in one priority level. Each costs heap on every replica.
    static final int MAX_SKIPPED_RUNS = 65_536;

    private final QueueState state;
    private final long sinceMs;

    /// One cursor per priority level, the highest priority first.
    private final TreeMap<Integer, Cursor> cursors =
            new TreeMap<>(java.util.Comparator.reverseOrder());

    /// The most recently used cursor. Most queues have only one.
    private @Nullable Cursor lastCursor;

    private long count;
    private long bytes;

    private static final class Cursor {
        final PriorityLevel level;
        final int priority;

        /// Messages below this number existed and were reserved when this leader took over, so an
        /// earlier leader may have delivered them.
        final long redeliveredBelow;

        /// The ready messages below `next`: requeued, released or skipped.
        final NumberRanges requeued = new NumberRanges();

        /// The part of `requeued` that no client has seen.
        final NumberRanges unseen = new NumberRanges();

        long next;
        long knownTail;

        /// Messages below this number have been offered to consumers.
        long offeredTail;

        Cursor(int priority, PriorityLevel level, long redeliveredBelow) {
            this.priority = priority;
            this.level = level;
            this.redeliveredBelow = redeliveredBelow;
        }

        long nextFrom(long number) {
            long n = requeued.isEmpty() ? NONE : requeued.next(number);
            if (n == NONE) {
                n = level.nextLive(Math.max(next, number));
            }
            return n < level.tail() ? n : NONE;
        }

        /// Keeps the messages from `next` up to `end`, exclusive, ready.
        void skipTo(long end) {
            long first = level.nextLive(next);
            while (first < end) {
                long runEnd = Math.min(end, level.nextSettled(first));
                requeued.append(first, runEnd - 1);
                unseen.append(first, runEnd - 1);
                first = level.nextLive(runEnd);
            }
        }

        long peek() {
            if (!requeued.isEmpty()) {
                return requeued.first();
            }
            long n = level.nextLive(next);
            return n < level.tail() ? n : NONE;
        }
    }

    /// @param sinceMs messages older than this count as already offered to consumers
    ReadyMessages(QueueState state, long sinceMs) {
        this.state = state;
        this.sinceMs = sinceMs;
    }

    /// Initializes the cursors after a failover: no message is unacked, and existing messages do
    /// not count as new.
    void onTakenOver() {
        for (int priority : state.priorities()) {
            createCursor(priority, true);
        }
    }

    private Cursor createCursor(int priority, boolean takenOver) {
        PriorityLevel level = state.levelOf(MessageSequence.of(priority, 0));
        Cursor cursor =
                new Cursor(
                        priority, level, takenOver ? Math.min(level.reserved(), level.tail()) : 0);
        cursors.put(priority, cursor);
        if (takenOver) {
            cursor.next = level.floor();
            cursor.knownTail = level.tail();
            cursor.offeredTail = initialOfferedTail(level);
            count += level.live();
            bytes += level.bytes();
        } else {
            count += countNew(cursor);
        }
        return cursor;
    }

    /// Usually all messages were offered; then only the newest entry is read.
    private long initialOfferedTail(PriorityLevel level) {
        return level.live() == 0 || level.entry(level.tail() - 1).timeMs() < sinceMs
                ? level.tail()
                : level.firstSince(sinceMs);
    }

    private long countNew(Cursor cursor) {
        long from = Math.max(cursor.knownTail, cursor.level.floor());
        long found = 0;
        for (long n = cursor.level.nextLive(from);
                n < cursor.level.tail();
                n = cursor.level.nextLive(n + 1)) {
            found++;
            bytes += cursor.level.bodyBytes(n);
        }
        cursor.knownTail = cursor.level.tail();
        return found;
    }

    /// Adds the messages published since the last call.
    ///
    /// @return the number of new messages
    long refresh() {
        long before = count;
        for (int priority : state.priorities()) {
            Cursor cursor = cursors.get(priority);
            if (cursor == null) {
                createCursor(priority, false);
            } else if (cursor.knownTail < cursor.level.tail()) {
                count += countNew(cursor);
            }
        }
        return count - before;
    }

    long count() {
        return count;
    }

    /// Returns the body bytes of the ready messages.
    long bytes() {
        return bytes;
    }

    /// Returns the next message to deliver, or [#NONE].
    long peek() {
        for (Cursor cursor : cursors.values()) {
            long n = cursor.peek();
            if (n != NONE) {
                return MessageSequence.of(cursor.priority, n);
            }
        }
        return NONE;
    }

    /// Returns the next message of each non-empty priority level.
    List<Long> heads() {
        List<Long> heads = new ArrayList<>();
        for (Cursor cursor : cursors.values()) {
            long n = cursor.peek();
            if (n != NONE) {
                heads.add(MessageSequence.of(cursor.priority, n));
            }
        }
        return heads;
    }

    /// Returns the next message of a priority level, or [#NONE].
    long headOf(int level) {
        Cursor cursor = cursors.get(level);
        long n = cursor == null ? NONE : cursor.peek();
        return n == NONE ? NONE : MessageSequence.of(level, n);
    }

    /// Returns the oldest message of the lowest priority, which is dropped first; or [#NONE].
    long oldest() {
        for (Cursor cursor : cursors.descendingMap().values()) {
            long n = cursor.peek();
            if (n != NONE) {
                return MessageSequence.of(cursor.priority, n);
            }
        }
        return NONE;
    }

    /// Returns the next messages in order without removing them: at most `max`, and about
    /// `maxBytes`.
    List<Long> upcoming(int max, long maxBytes) {
        List<Long> found = new ArrayList<>();
        long sum = 0;
        for (Cursor cursor : cursors.values()) {
            for (long n = cursor.requeued.next(0);
                    n != NumberRanges.NONE;
                    n = cursor.requeued.next(n + 1)) {
                if (found.size() == max || sum >= maxBytes) {
                    return found;
                }
                found.add(MessageSequence.of(cursor.priority, n));
                sum += cursor.level.bodyBytes(n);
            }
            for (long n = cursor.level.nextLive(cursor.next);
                    n < cursor.level.tail();
                    n = cursor.level.nextLive(n + 1)) {
                if (found.size() == max || sum >= maxBytes) {
                    return found;
                }
                found.add(MessageSequence.of(cursor.priority, n));
                sum += cursor.level.bodyBytes(n);
            }
        }
        return found;
    }

    /// Returns the priority levels, the highest first.
    Set<Integer> priorities() {
        return cursors.keySet();
    }

    /// Returns the first ready message of the sequence's priority level from it on, or [#NONE].
    long nextInLevel(long sequence) {
        Cursor cursor = cursorOf(sequence);
        long n = cursor.nextFrom(MessageSequence.number(sequence));
        return n == NONE ? NONE : MessageSequence.of(cursor.priority, n);
    }

    /// Returns the first ready message from this position on in delivery order, or [#NONE].
    long nextFrom(long position) {
        return nextFrom(position, true);
    }

    /// Like [#nextFrom(long)], but includes the messages that are not ready.
    long nextStoredFrom(long position) {
        return nextFrom(position, false);
    }

    private long nextFrom(long position, boolean onlyReady) {
        int priority = MessageSequence.priority(position);
        for (Cursor cursor : cursors.tailMap(priority, true).values()) {
            long from = cursor.priority == priority ? MessageSequence.number(position) : 0;
            long n = onlyReady ? cursor.nextFrom(from) : cursor.level.nextLive(from);
            if (n != NONE && n < cursor.level.tail()) {
                return MessageSequence.of(cursor.priority, n);
            }
        }
        return NONE;
    }

    /// Returns whether taking the message stays within [#MAX_SKIPPED_RUNS].
    boolean canTake(long sequence) {
        Cursor cursor = cursorOf(sequence);
        long n = MessageSequence.number(sequence);
        if (cursor.requeued.rangeCount() < MAX_SKIPPED_RUNS) {
            return true;
        }
        return n < cursor.next
                ? !cursor.requeued.contains(n - 1) || !cursor.requeued.contains(n + 1)
                : n == cursor.level.nextLive(cursor.next);
    }

    /// Removes a ready message. The messages before it stay ready.
    void take(long sequence) {
        Cursor cursor = cursorOf(sequence);
        long n = MessageSequence.number(sequence);
        if (cursor.requeued.isEmpty() || !cursor.requeued.remove(n)) {
            if (n > cursor.next) {
                cursor.skipTo(n);
            }
            cursor.next = n + 1;
        } else {
            cursor.unseen.remove(n);
        }
        count--;
        bytes -= cursor.level.bodyBytes(n);
    }

    /// Removes a message that an earlier leader delivered, wherever it is in the queue. Returns
    /// false if it is not ready or cannot have been delivered. The messages before it stay ready,
    /// and may have been delivered too.
    boolean takeDelivered(long sequence) {
        int level = MessageSequence.priority(sequence);
        Cursor cursor = cursors.get(level);
        long n = MessageSequence.number(sequence);
        if (cursor == null || cursor.level.nextLive(n) != n) {
            return false;
        }
        if (n < cursor.next) {
            if (!cursor.requeued.remove(n)) {
                return false;
            }
            cursor.unseen.remove(n);
        } else if (n >= cursor.redeliveredBelow) {
            return false;
        } else {
            cursor.skipTo(n);
            cursor.next = n + 1;
        }
        count--;
        bytes -= cursor.level.bodyBytes(n);
        return true;
    }

    /// Puts a removed message back in its original place.
    void requeue(long sequence) {
        Cursor cursor = cursorOf(sequence);
        long n = MessageSequence.number(sequence);
        if (cursor.requeued.add(n)) {
            count++;
            bytes += cursor.level.bodyBytes(n);
        }
    }

    /// Records that no client has seen a requeued message.
    void markUnseen(long sequence) {
        cursorOf(sequence).unseen.add(MessageSequence.number(sequence));
    }

    /// Returns whether the message may have been delivered before.
    boolean isRedelivered(long sequence) {
        Cursor cursor = cursorOf(sequence);
        long n = MessageSequence.number(sequence);
        return n < cursor.redeliveredBelow
                || !cursor.requeued.isEmpty()
                        && cursor.requeued.contains(n)
                        && !cursor.unseen.contains(n);
    }

    /// Returns whether consumers have had a chance to receive the message.
    boolean wasOffered(long sequence) {
        return MessageSequence.number(sequence) < cursorOf(sequence).offeredTail;
    }

    /// Records that consumers have had a chance to receive all known messages.
    void markAllOffered() {
        for (Cursor cursor : cursors.values()) {
            cursor.offeredTail = cursor.knownTail;
        }
    }

    private Cursor cursorOf(long sequence) {
        int level = MessageSequence.priority(sequence);
        Cursor cursor = lastCursor;
        if (cursor == null || cursor.priority != level) {
            cursor = cursors.get(level);
            if (cursor == null) {
                cursor = createCursor(level, false);
            }
            lastCursor = cursor;
        }
        return cursor;
    }
}
