package io.mainstay.transactions.state;

import io.mainstay.transactions.api.GlobalTransaction;

import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.PriorityQueue;

/// Holds ended transactions, ordered by end time and then by number. They arrive almost in that
/// order, so only those of the latest millisecond need sorting.
final class EndedTransactionQueue {

    static final Comparator<GlobalTransaction> ORDER =
            (one, other) ->
                    one.changedMs() != other.changedMs()
                            ? Long.compare(one.changedMs(), other.changedMs())
                            : Long.compare(one.number(), other.number());

    private final ArrayDeque<GlobalTransaction> earlier = new ArrayDeque<>();
    private final PriorityQueue<GlobalTransaction> latest = new PriorityQueue<>(ORDER);
    private long heapBytes;

    /// @param ended must not have ended earlier than any transaction added before
    void add(GlobalTransaction ended) {
        while (!latest.isEmpty() && latest.element().changedMs() < ended.changedMs()) {
            earlier.add(latest.remove());
        }
        latest.add(ended);
        heapBytes += ended.heapBytes();
    }

    long heapBytes() {
        return heapBytes;
    }

    int size() {
        return earlier.size() + latest.size();
    }

    /// Returns the end time of the oldest transaction; [Long#MAX_VALUE] if there is none.
    long oldestEndMs() {
        return size() == 0
                ? Long.MAX_VALUE
                : (earlier.isEmpty() ? latest : earlier).element().changedMs();
    }

    GlobalTransaction removeFirst() {
        GlobalTransaction first = (earlier.isEmpty() ? latest : earlier).remove();
        heapBytes -= first.heapBytes();
        return first;
    }
}
