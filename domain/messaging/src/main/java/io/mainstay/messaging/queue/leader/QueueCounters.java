package io.mainstay.messaging.queue.leader;

import io.mainstay.messaging.api.QueueDetails;

/// A queue's additional monitoring counters; see [QueueDetails]. Apply thread only.
final class QueueCounters {

    private long deliveredNoAck;
    private long got;
    private long gotNoAck;
    private long getEmpty;
    private long blockedMs;
    private long blockedSinceMs = -1;

    void recordDelivery(DeliveryOwner owner, boolean autoAck) {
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

    QueueDetails toDetails(long readyBytes, long headMs) {
        return new QueueDetails(
                deliveredNoAck,
                got,
                gotNoAck,
                getEmpty,
                readyBytes,
                headMs,
                blockedMs,
                blockedSinceMs);
    }
}
