package io.mainstay.messaging.queue.leader;

import io.mainstay.messaging.api.QueueDetails;
import io.mainstay.messaging.api.QueueStats;

/// A queue's monitoring counters since this node became its leader; see [QueueStats] and
/// [QueueDetails]. Apply thread only.
final class QueueCounters {

    private long published;
    private long delivered;
    private long acked;
    private long redelivered;
    private long deliveredNoAck;
    private long got;
    private long gotNoAck;
    private long getEmpty;
    private long blockedMs;
    private long blockedSinceMs = -1;

    void recordPublished(long messages) {
        published += messages;
    }

    void recordAck() {
        acked++;
    }

    long acked() {
        return acked;
    }

    void recordDelivery(DeliveryOwner owner, boolean autoAck, boolean wasDelivered) {
        delivered++;
        redelivered += wasDelivered ? 1 : 0;
        if (owner instanceof BasicGetOwner) {
            got += autoAck ? 0 : 1;
            gotNoAck += autoAck ? 1 : 0;
        } else {
            deliveredNoAck += autoAck ? 1 : 0;
        }
    }

    /// Counts `basic.get` requests that found the queue empty.
    void recordEmptyGets(int gets) {
        getEmpty += gets;
    }

    /// @param blocked whether messages are waiting for consumer capacity
    /// @param nowMs monotonic time
    void recordBlocked(boolean blocked, long nowMs) {
        if (blocked && blockedSinceMs < 0) {
            blockedSinceMs = nowMs;
        } else if (!blocked && blockedSinceMs >= 0) {
            blockedMs += nowMs - blockedSinceMs;
            blockedSinceMs = -1;
        }
    }

    /// @param bytes the bytes of all stored messages, ready or not
    /// @param headMs the timestamp of the next ready message; -1 if there is none
    QueueStats toStats(
            ReadyMessages ready,
            long parked,
            int unacked,
            long bytes,
            int consumers,
            long duplicates,
            long headMs) {
        return new QueueStats(
                ready.count() + parked,
                unacked,
                bytes,
                consumers,
                0,
                published,
                delivered,
                acked,
                redelivered,
                duplicates,
                new QueueDetails(
                        deliveredNoAck,
                        got,
                        gotNoAck,
                        getEmpty,
                        ready.bytes(),
                        headMs,
                        blockedMs,
                        blockedSinceMs));
    }
}
