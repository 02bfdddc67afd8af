package io.mainstay.messaging.queue.leader;

import io.mainstay.messaging.queue.command.MessageSequence;
import io.mainstay.messaging.queue.state.PriorityLevel;
import io.mainstay.messaging.queue.state.QueueState;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;

/// Which messages of a queue can be delivered, in order: the most urgent lane first, in a lane what came back first (it was there before), then what was
/// never taken.
final class ReadyMessages {

    static final long NONE = -1;

    private final QueueState state;
    private final long sinceMs;

    /// By lane, the most urgent first.
    private final TreeMap<Integer, Cursor> cursors =
            new TreeMap<>(java.util.Comparator.reverseOrder());

    /// Of the lane that was asked about last: most queues have one.
    private @Nullable Cursor lastCursor;

    private long count;
    private long bytes;

    private static final class Cursor {
        final PriorityLevel level;
        final int priority;

        /// What was there and reserved when this leader began: an earlier one may have delivered it.
        final long redeliveredBelow;

        final NumberRanges requeued = new NumberRanges();
        long next;
        long knownTail;

        /// What is below was there when consumers were last looked at.
        long offeredTail;

        Cursor(int priority, PriorityLevel level, long redeliveredBelow) {
            this.priority = priority;
            this.level = level;
            this.redeliveredBelow = redeliveredBelow;
        }

        long peek() {
            if (!requeued.isEmpty()) {
                return requeued.first();
            }
            long n = level.nextLive(next);
            return n < level.tail() ? n : NONE;
        }
    }

    /// @param sinceMs what came before had its chance to be taken
    ReadyMessages(QueueState state, long sinceMs) {
        this.state = state;
        this.sinceMs = sinceMs;
    }

    /// At the beginning of a leadership nothing is in hand, and what is there is not new.
    void onTakenOver() {
        for (int priority : state.priorities()) {
            createCursor(priority, true);
        }
    }

    private Cursor createCursor(int priority, boolean takenOver) {
        PriorityLevel level = state.levelOf(MessageSequence.of(priority, 0));
        Cursor cursor = new Cursor(priority, level, takenOver ? Math.min(level.reserved(), level.tail()) : 0);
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

    /// Most often all of it: then no more than the newest message is looked at.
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

    /// Takes in what was published since the last call.
    ///
    /// @return how many messages are new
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

    /// Body bytes of what is ready.
    long bytes() {
        return bytes;
    }

    /// The next message to deliver, or [#NONE].
    long peek() {
        for (Cursor cursor : cursors.values()) {
            long n = cursor.peek();
            if (n != NONE) {
                return MessageSequence.of(cursor.priority, n);
            }
        }
        return NONE;
    }

    /// The next message of each lane that has one.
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

    /// The next message of that lane, or [#NONE].
    long headOf(int level) {
        Cursor cursor = cursors.get(level);
        long n = cursor == null ? NONE : cursor.peek();
        return n == NONE ? NONE : MessageSequence.of(level, n);
    }

    /// The oldest message of the least urgent lane, the first to be dropped; or [#NONE].
    long oldest() {
        for (Cursor cursor : cursors.descendingMap().values()) {
            long n = cursor.peek();
            if (n != NONE) {
                return MessageSequence.of(cursor.priority, n);
            }
        }
        return NONE;
    }

    /// The next messages in order without taking them, at most `max` and about `maxBytes`.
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

    /// Takes a message that [#peek], [#heads] or [#oldest] gave.
    void take(long sequence) {
        Cursor cursor = cursorOf(sequence);
        long n = MessageSequence.number(sequence);
        if (cursor.requeued.isEmpty() || !cursor.requeued.remove(n)) {
            cursor.next = n + 1;
        }
        count--;
        bytes -= cursor.level.bodyBytes(n);
    }

    /// Takes a message that an earlier leader has delivered, wherever it stands; false if it is not ready, or no such message. What it leaves in front of it may have been
    /// delivered as well.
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
        } else if (n >= cursor.redeliveredBelow) {
            return false;
        } else {
            for (long before = cursor.level.nextLive(cursor.next);
                    before < n;
                    before = cursor.level.nextLive(before + 1)) {
                cursor.requeued.add(before);
            }
            cursor.next = n + 1;
        }
        count--;
        bytes -= cursor.level.bodyBytes(n);
        return true;
    }

    /// Puts a message that was taken back to its place.
    void requeue(long sequence) {
        Cursor cursor = cursorOf(sequence);
        long n = MessageSequence.number(sequence);
        if (cursor.requeued.add(n)) {
            count++;
            bytes += cursor.level.bodyBytes(n);
        }
    }

    /// Whether it may have been delivered before.
    boolean isRedelivered(long sequence) {
        Cursor cursor = cursorOf(sequence);
        long n = MessageSequence.number(sequence);
        return n < cursor.redeliveredBelow
                || !cursor.requeued.isEmpty() && cursor.requeued.contains(n);
    }

    /// Whether consumers had a chance to take it.
    boolean wasOffered(long sequence) {
        return MessageSequence.number(sequence) < cursorOf(sequence).offeredTail;
    }

    /// Consumers had a chance to take everything that is known.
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
