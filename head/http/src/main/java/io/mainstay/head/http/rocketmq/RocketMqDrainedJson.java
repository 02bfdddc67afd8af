package io.mainstay.head.http.rocketmq;

import io.mainstay.rocketmq.admin.DeadLetterQueue;

/// The result of resending or deleting dead letters.
///
/// @param remaining the dead letters that were there at the start, and still are
record RocketMqDrainedJson(long messages, long remaining) {

    static RocketMqDrainedJson of(DeadLetterQueue.Drained drained) {
        return new RocketMqDrainedJson(drained.messages(), drained.remaining());
    }
}
