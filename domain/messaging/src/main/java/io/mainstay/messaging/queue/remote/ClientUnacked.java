package io.mainstay.messaging.queue.remote;

import io.mainstay.messaging.api.QueueSession.Settlement;
import io.mainstay.messaging.queue.command.MessageSequence;
import io.mainstay.messaging.queue.leader.NumberRanges;
import io.mainstay.messaging.queue.leader.ResumeState;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.LongStream;

/// Tracks a client's unacked messages in one queue. Also keeps its recent acks, because a leader
/// that fails may not have logged them. Event loop only.
final class ClientUnacked {

    /// The number of ack records that are kept whatever their sequences.
    private static final int MAX_RECENT_ACKS = 64;

    /// A growing range drops its oldest sequences beyond this length.
    private static final int MAX_RANGE_LENGTH = ResumeState.UNLOGGED_ACK_WINDOW;

    private static final long[] NONE = {};

    private final NumberRanges unacked = new NumberRanges();
    final RecentRejects rejects = new RecentRejects();

    /// Acked ranges, as pairs of first and last sequence.
    private final ArrayDeque<long[]> recentAcks = new ArrayDeque<>(2);

    /// The acks before those, by priority. Consumers that compete for a queue need them, because
    /// their sequences are not consecutive.
    private Map<Integer, AckWindow> earlierAcks = Map.of();

    void add(long sequence) {
        unacked.add(sequence);
    }

    /// Records a delivery. With auto-ack it counts as a recent ack, because the leader logs its
    /// settlement only afterwards.
    void onDelivered(long sequence, boolean autoAck) {
        if (autoAck) {
            recordAck(sequence, sequence);
        } else {
            add(sequence);
        }
    }

    void remove(long sequence) {
        unacked.remove(sequence);
    }

    boolean isEmpty() {
        return unacked.isEmpty();
    }

    /// Removes the unacked sequences within the ranges.
    ///
    /// @return the removed ranges, as pairs of first and last sequence
    long[] settle(long[] ranges, Settlement settlement) {
        List<Long> removed = new ArrayList<>(2);
        for (int i = 0; i < ranges.length; i += 2) {
            unacked.removeBetween(ranges[i], ranges[i + 1], removed);
        }
        if (removed.isEmpty()) {
            return NONE;
        }
        long[] settled = removed.stream().mapToLong(Long::longValue).toArray();
        if (settlement == Settlement.ACK) {
            rememberAcks(settled);
        } else {
            for (int i = 0; i < settled.length; i += 2) {
                rejects.add(settled[i], settled[i + 1], settlement);
            }
        }
        return settled;
    }

    private void rememberAcks(long[] settled) {
        if (settled.length == 2) {
            recordAck(settled[0], settled[1]);
        } else {
            addRecent(settled.clone());
        }
    }

    /// Records an ack of sequences that were never added here.
    void recordAck(long first, long end) {
        long[] last = recentAcks.peekLast();
        if (last != null && last[last.length - 1] + 1 == first) {
            // The common case: acks arrive in order.
            last[last.length - 1] = end;
            // Sequences of priority 128 start at `Long.MIN_VALUE`, so compare the difference.
            if (end - last[last.length - 2] > MAX_RANGE_LENGTH) {
                last[last.length - 2] = end - MAX_RANGE_LENGTH;
            }
        } else {
            addRecent(new long[] {first, end});
        }
    }

    private void addRecent(long[] settled) {
        if (recentAcks.size() == MAX_RECENT_ACKS) {
            long[] oldest = recentAcks.remove();
            for (int i = 0; i < oldest.length; i += 2) {
                windowOf(oldest[i])
                        .add(
                                MessageSequence.number(oldest[i]),
                                MessageSequence.number(oldest[i + 1]));
            }
        }
        recentAcks.add(settled);
    }

    private AckWindow windowOf(long sequence) {
        int priority = MessageSequence.priority(sequence);
        AckWindow window = earlierAcks.get(priority);
        if (window == null) {
            window = new AckWindow(MessageSequence.number(sequence));
            earlierAcks = new TreeMap<>(earlierAcks);
            earlierAcks.put(priority, window);
        }
        return window;
    }

    /// Returns the unacked messages that the next leader must restore, as pairs of first and last
    /// sequence.
    long[] unackedRanges() {
        return unacked.toArray();
    }

    /// Returns the recent acks in the same format. They are valid even if the message has another
    /// owner by then.
    long[] recentAckRanges() {
        LongStream.Builder ranges = LongStream.builder();
        earlierAcks.forEach(
                (priority, window) ->
                        window.forEachRange(
                                number -> ranges.add(MessageSequence.of(priority, number))));
        recentAcks.forEach(record -> LongStream.of(record).forEach(ranges));
        return ranges.build().toArray();
    }
}
