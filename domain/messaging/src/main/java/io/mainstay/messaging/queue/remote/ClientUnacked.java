package io.mainstay.messaging.queue.remote;

import io.mainstay.messaging.api.QueueSession.Settlement;
import io.mainstay.messaging.queue.leader.NumberRanges;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;

/// What a client got of a queue and has not settled; and what it acknowledged lately, since a leader that fails may not have written that to its log. Event loop only.
final class ClientUnacked {

    /// Acknowledgements that are kept: a leader writes them down within some milliseconds.
    private static final int MAX_RECENT_ACKS = 64;

    /// Of a range that grows the oldest are forgotten.
    private static final int MAX_RANGE_LENGTH = 1_024;

    private static final long[] NONE = {};

    private final NumberRanges unacked = new NumberRanges();

    /// Acknowledged ranges: first and last sequence of each.
    private final ArrayDeque<long[]> recentAcks = new ArrayDeque<>(2);

    void add(long sequence) {
        unacked.add(sequence);
    }

    void remove(long sequence) {
        unacked.remove(sequence);
    }

    boolean isEmpty() {
        return unacked.isEmpty();
    }

    /// Takes out what lies in the ranges.
    ///
    /// @return first and last of each range that was there; they are settled so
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

    /// These are acknowledged, and were never added here.
    void recordAck(long first, long end) {
        long[] last = recentAcks.peekLast();
        if (last != null && last[last.length - 1] + 1 == first) {
            // As most come: in order.
            last[last.length - 1] = end;
            last[last.length - 2] = Math.max(last[last.length - 2], end - MAX_RANGE_LENGTH);
        } else {
            addRecent(new long[] {first, end});
        }
    }

    private void addRecent(long[] settled) {
        if (recentAcks.size() == MAX_RECENT_ACKS) {
            recentAcks.remove();
        }
        recentAcks.add(settled);
    }

    /// What a next leader must leave here: first and last sequence of each range.
    long[] unackedRanges() {
        return unacked.toArray();
    }

    /// What was acknowledged lately, which counts whoever has it by then: likewise.
    long[] recentAckRanges() {
        return recentAcks.stream().flatMapToLong(LongStream::of).toArray();
    }
}
