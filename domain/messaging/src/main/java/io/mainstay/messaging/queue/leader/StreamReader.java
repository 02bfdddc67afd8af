package io.mainstay.messaging.queue.leader;

import io.mainstay.messaging.api.Delivery;
import io.mainstay.messaging.message.StoredMessage;
import io.mainstay.messaging.queue.state.PriorityLevel;

import org.agrona.collections.LongHashSet;

/// One consumer of a stream, with its offset and its unacked deliveries. Apply thread only.
final class StreamReader {

    /// Limits the messages that the selector skips per turn, in [QueueConsumerState#scanCost] units.
    private static final int SKIP_BUDGET = 256;

    private static final int LARGE_BYTES = 1 << 20;

    final QueueConsumerState consumer;

    /// Whether the reader is in the stream's run queue.
    boolean runnable;

    private final QueueDispatcher dispatcher;
    private final StreamQueue queue;
    private final StreamReadAhead readAhead;
    private final LongHashSet unacked = new LongHashSet();

    /// The next offset to deliver, unless retention removes it first.
    private long next;

    /// Whether the last message was large, for the memory that is left. Such messages are read only when the consumer has
    /// capacity, because each stalled reader would keep one in the heap.
    private boolean expectsLarge;

    StreamReader(
            QueueDispatcher dispatcher, StreamQueue queue, QueueConsumerState consumer, long next) {
        this.dispatcher = dispatcher;
        this.queue = queue;
        this.consumer = consumer;
        this.next = next;
        consumer.nextOffset = next;
        this.readAhead = new StreamReadAhead(dispatcher, queue, this);
    }

    /// Delivers as many messages as the consumer can accept now.
    ///
    /// @return the number of messages delivered
    int deliver(PriorityLevel level, int max) {
        int count = 0;
        int skipBudget = SKIP_BUDGET;
        while (count < max && skipBudget > 0 && isBelowPrefetch() && consumer.hasCredit()) {
            next = Math.max(next, level.floor());
            if (next >= level.tail() || (expectsLarge && !consumer.hasCapacity())) {
                break;
            }
            StoredMessage message = readAhead.peek(level, next);
            if (message != null) {
                expectsLarge = message.bodyBytes() > LARGE_BYTES || readAhead.isExcessive();
            }
            if (message != null && consumer.hasSelector()) {
                skipBudget -= consumer.scanCost(message);
                if (!consumer.matches(message, 0)) {
                    readAhead.advance(next++);
                    continue;
                }
            }
            if (message == null || !consumer.tryAcquire(message.bodyBytes())) {
                break;
            }
            readAhead.advance(next);
            if (!consumer.spec.autoAck()) {
                unacked.add(next);
                consumer.unackedCount++;
            }
            consumer.deliver(new Delivery(next, false, 0, message));
            next++;
            count++;
        }
        if ((expectsLarge || readAhead.isExcessive()) && skipBudget > 0 && count < max) {
            readAhead.evictAll();
        }
        if (next >= level.tail() || !isBelowPrefetch() || !consumer.hasCredit()) {
            consumer.completeDrain(dispatcher);
        } else if (skipBudget <= 0) {
            queue.markRunnable(this);
        }
        if (consumer.nextOffset != next) {
            consumer.nextOffset = next;
        }
        return count;
    }

    /// Checked before anything is read for this consumer.
    private boolean isBelowPrefetch() {
        return consumer.spec.prefetch() == 0 || consumer.unackedCount < consumer.spec.prefetch();
    }

    /// Restores deliveries that the consumer received earlier and has not settled.
    ///
    /// @param ranges pairs of first and last offset
    void restoreUnacked(long[] ranges) {
        for (int i = 0; i < ranges.length; i += 2) {
            for (long offset = ranges[i]; offset <= ranges[i + 1]; offset++) {
                unacked.add(offset);
            }
        }
        consumer.unackedCount = unacked.size();
    }

    void close() {
        readAhead.close();
    }

    /// Skips a message that cannot be read.
    void skip(long offset) {
        next = Math.max(next, offset + 1);
    }

    /// @return how many of these offsets were unacked
    long settle(long first, long last) {
        long before = unacked.size();
        if (last - first > before) {
            unacked.removeIfLong(offset -> offset >= first && offset <= last);
        } else {
            for (long offset = first; offset <= last; offset++) {
                unacked.remove(offset);
            }
        }
        consumer.unackedCount = unacked.size();
        return before - unacked.size();
    }
}
