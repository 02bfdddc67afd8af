package io.mainstay.messaging.queue.remote;

import io.mainstay.messaging.api.QueueSession.Settlement;

import java.util.ArrayDeque;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.LongStream;

/// Keeps a client's latest rejects in one queue, because a leader that fails or resigns may not have
/// logged them. Event loop only.
final class RecentRejects {
    private static final int MAX_RANGES = 1_024;
    private static final int MAX_MESSAGES = 16_384;

    private record Range(long first, long last, Settlement settlement) {
        long size() {
            return last - first + 1;
        }
    }

    private final ArrayDeque<Range> ranges = new ArrayDeque<>(0);
    private long messages;

    /// Records a settlement if it is a reject.
    void add(long first, long last, Settlement settlement) {
        if (settlement != Settlement.REJECT && settlement != Settlement.REJECT_JMS) {
            return;
        }
        messages += last - first + 1;
        boolean isAdjacent =
                ranges.peekLast() instanceof Range newest
                        && newest.settlement == settlement
                        && newest.last < first
                        && newest.last + 1 == first;
        ranges.add(new Range(isAdjacent ? ranges.removeLast().first : first, last, settlement));
        while (ranges.size() > MAX_RANGES || messages - ranges.element().size() >= MAX_MESSAGES) {
            messages -= ranges.remove().size();
        }
        if (messages > MAX_MESSAGES) {
            Range oldest = ranges.remove();
            ranges.addFirst(
                    new Range(
                            oldest.first + messages - MAX_MESSAGES,
                            oldest.last,
                            oldest.settlement));
            messages = MAX_MESSAGES;
        }
    }

    boolean isEmpty() {
        return ranges.isEmpty();
    }

    void addAll(RecentRejects other) {
        other.ranges.forEach(range -> add(range.first, range.last, range.settlement));
    }

    /// Claims the messages for the session, and rejects them again. That has no effect on one that is
    /// settled, is being dead-lettered, or belongs to a consumer.
    void repeat(long queue, Consumer<SessionRequest> leader) {
        for (Settlement settlement : List.of(Settlement.REJECT, Settlement.REJECT_JMS)) {
            long[] claimed =
                    ranges.stream()
                            .filter(range -> range.settlement == settlement)
                            .flatMapToLong(range -> LongStream.of(range.first, range.last))
                            .toArray();
            if (claimed.length > 0) {
                leader.accept(new SessionRequest.RestoreUnacked(queue, claimed));
                leader.accept(
                        new SessionRequest.SettleGot(
                                queue, settlement, RemoteQueueSession.expandRanges(claimed)));
            }
        }
    }
}
