package io.mainstay.messaging.queue.leader;

import io.mainstay.messaging.message.HandoffId;
import io.mainstay.messaging.queue.command.QueueCommand.BeginHandoff;

/// Consecutive staged messages that are appended to a topic, as one batch per partition. The round is logged first, so that every leader builds the same batches and the partitions can deduplicate them.
///
/// @param first the offset of the first message in the stream
/// @param partitions the topic's partition count when the round began
public record ForwardingRound(
        long first, int messages, long topicId, int partitions, long producer, short epoch) {

    /// `detail` is the topic id. The sequence has the epoch (16 bits), partitions (32) and messages (16).
    BeginHandoff toCommand(long stream) {
        return new BeginHandoff(
                stream,
                first,
                topicId,
                new HandoffId(producer, (long) epoch << 48 | (long) partitions << 16 | messages));
    }

    static ForwardingRound of(BeginHandoff logged) {
        long packed = logged.id().sequence();
        return new ForwardingRound(
                logged.key(),
                (int) (packed & 0xffff),
                logged.detail(),
                (int) (packed >>> 16),
                logged.id().publisher(),
                (short) (packed >>> 48));
    }
}
