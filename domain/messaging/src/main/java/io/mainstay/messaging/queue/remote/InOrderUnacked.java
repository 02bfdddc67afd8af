package io.mainstay.messaging.queue.remote;

import io.mainstay.messaging.api.QueueSession.Settlement;

import org.agrona.collections.LongArrayQueue;

/// Tracks a client's unacked messages in one queue, for use only after a failover. Costs almost
/// nothing while messages are delivered and settled in order. Event loop only.
final class InOrderUnacked {

    /// The unacked sequences, while all of them are in order.
    private final LongArrayQueue inOrder = new LongArrayQueue();

    private long last;

    /// Holds all unacked sequences from the first out-of-order one until none remain. Also holds
    /// the recent acks.
    private final ClientUnacked fallback = new ClientUnacked();

    boolean isEmpty() {
        return inOrder.isEmpty() && fallback.isEmpty();
    }

    private void add(long sequence) {
        boolean follows = inOrder.isEmpty() || sequence > last;
        if (follows && fallback.isEmpty()) {
            inOrder.addLong(sequence);
            last = sequence;
        } else {
            toClientUnacked().add(sequence);
        }
    }

    /// See [ClientUnacked#onDelivered].
    void onDelivered(long sequence, boolean autoAck) {
        if (autoAck) {
            fallback.recordAck(sequence, sequence);
        } else {
            add(sequence);
        }
    }

    void settle(long first, long end, Settlement settlement) {
        if (inOrder.isEmpty() || first > inOrder.peekLong()) {
            toClientUnacked().settle(new long[] {first, end}, settlement);
            return;
        }
        while (!inOrder.isEmpty() && inOrder.peekLong() <= end) {
            long settled = inOrder.pollLong();
            if (settlement == Settlement.ACK) {
                fallback.recordAck(settled, settled);
            } else {
                rejects().add(settled, settled, settlement);
            }
        }
    }

    /// Returns all tracked state, for the session that resumes with it.
    ClientUnacked toClientUnacked() {
        while (!inOrder.isEmpty()) {
            fallback.add(inOrder.pollLong());
        }
        return fallback;
    }

    RecentRejects rejects() {
        return fallback.rejects;
    }
}
