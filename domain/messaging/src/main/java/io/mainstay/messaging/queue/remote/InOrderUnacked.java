package io.mainstay.messaging.queue.remote;

import io.mainstay.messaging.api.QueueSession.Settlement;

import org.agrona.collections.LongArrayQueue;

/// What a client got of a queue and has not settled, where nobody asks for it unless the queue gets another leader: it costs next to nothing as long as messages come and are
/// settled in their order. Event loop only.
final class InOrderUnacked {

    /// What came in order, if nothing else is in hand.
    private final LongArrayQueue inOrder = new LongArrayQueue();

    private long last;

    /// Everything, once something was out of order, until nothing is left; and what was acknowledged lately.
    private final ClientUnacked fallback = new ClientUnacked();

    boolean isEmpty() {
        return inOrder.isEmpty() && fallback.isEmpty();
    }

    void add(long sequence) {
        boolean follows = inOrder.isEmpty() || sequence > last;
        if (follows && fallback.isEmpty()) {
            inOrder.addLong(sequence);
            last = sequence;
        } else {
            toClientUnacked().add(sequence);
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
            }
        }
    }

    /// All of it, for who goes on with it.
    ClientUnacked toClientUnacked() {
        while (!inOrder.isEmpty()) {
            fallback.add(inOrder.pollLong());
        }
        return fallback;
    }
}
