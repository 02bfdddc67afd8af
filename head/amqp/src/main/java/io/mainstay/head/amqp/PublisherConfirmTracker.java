package io.mainstay.head.amqp;

import io.mainstay.head.amqp.wire.MethodWriter;

import java.util.Arrays;

/// Tracks which publishes of a channel in confirm mode have completed and which confirms were sent.
/// Confined to the event loop.
///
/// A ring buffer stores the state of each tag, starting at the lowest tag not yet confirmed to the
/// client. Acks below the lowest pending tag are sent as one (`multiple`). Nacks, and acks above
/// that tag, are sent individually.
final class PublisherConfirmTracker {

    private static final byte PENDING = 0;
    private static final byte ACKED = 1;
    private static final byte NACKED = 2;
    private static final byte SENT = 3;

    private byte[] ring = new byte[64];

    /// The lowest tag not yet confirmed to the client.
    private long base = 1;

    /// The next tag.
    private long next = 1;

    private long lowestCompleted = Long.MAX_VALUE;
    private long highestCompleted;
    private long pendingCount;

    /// Registers a publish and returns its tag.
    long add() {
        if (next - base == ring.length) {
            grow();
        }
        pendingCount++;
        ring[indexOf(next)] = PENDING;
        return next++;
    }

    void complete(long tag, boolean confirmed) {
        pendingCount--;
        ring[indexOf(tag)] = confirmed ? ACKED : NACKED;
        lowestCompleted = Math.min(lowestCompleted, tag);
        highestCompleted = Math.max(highestCompleted, tag);
    }

    /// The number of publishes that have not completed.
    long pendingCount() {
        return pendingCount;
    }

    /// Sends acks and nacks for all publishes completed since the last call.
    void sendConfirms(MethodWriter out, int channel) {
        if (highestCompleted == 0) {
            return;
        }
        long end = highestCompleted + 1;
        long firstPending = base;
        while (firstPending < end && ring[indexOf(firstPending)] != PENDING) {
            firstPending++;
        }
        sendConfirmsBelow(out, channel, firstPending);
        for (long tag = Math.max(firstPending, lowestCompleted); tag < end; tag++) {
            byte state = ring[indexOf(tag)];
            if (state == ACKED) {
                out.basicAck(channel, tag, false);
            } else if (state == NACKED) {
                out.basicNack(channel, tag, false);
            }
            if (state != PENDING) {
                ring[indexOf(tag)] = SENT;
            }
        }
        base = firstPending;
        lowestCompleted = Long.MAX_VALUE;
        highestCompleted = 0;
    }

    private void sendConfirmsBelow(MethodWriter out, int channel, long firstPending) {
        long lastAcked = 0;
        int acked = 0;
        for (long tag = base; tag < firstPending; tag++) {
            switch (ring[indexOf(tag)]) {
                case NACKED -> out.basicNack(channel, tag, false);
                case ACKED -> {
                    lastAcked = tag;
                    acked++;
                }
                default -> {}
            }
        }
        if (acked > 0) {
            out.basicAck(channel, lastAcked, acked > 1);
        }
    }

    private void grow() {
        byte[] larger = new byte[ring.length * 2];
        Arrays.fill(larger, SENT);
        for (long tag = base; tag < next; tag++) {
            larger[(int) (tag & (larger.length - 1))] = ring[indexOf(tag)];
        }
        ring = larger;
    }

    private int indexOf(long tag) {
        return (int) (tag & (ring.length - 1));
    }
}
