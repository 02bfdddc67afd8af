package io.mainstay.rocketmq.broker;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.mainstay.rocketmq.api.GroupMember;
import io.mainstay.rocketmq.api.RocketMqNames;
import io.mainstay.topics.api.GroupOffsetStore.Commit;
import io.mainstay.topics.api.PartitionOffsets;
import io.mainstay.topics.api.TopicView;

import java.util.concurrent.CompletableFuture;

/// Decides where a group starts in a queue in which it has no offset. Thread-safe.
///
/// The group's first commit gives its other filters the position 0, so any other start must be stored before it.
public final class GroupStart {
    private static final long MAX_NEW_QUEUE_BYTES = 1L << 30;

    private final Broker broker;
    private final GroupKey key;
    private final GroupView view;

    GroupStart(Broker broker, GroupKey key, GroupView view) {
        this.broker = broker;
        this.key = key;
        this.view = view;
    }

    /// Whether every group starts at 0. RocketMQ does so while the queue's first message is in its page cache. Applications rely on that for new topics and new queues.
    public static boolean isZero(PartitionOffsets range) {
        return range.start() == 0 && range.bytes() < MAX_NEW_QUEUE_BYTES;
    }

    /// Stores the end of the queue if the group starts there. The client reads the end afterwards, so it never starts below the stored offset.
    ///
    /// @return whether the start is stored or is 0; false if only the client knows it
    CompletableFuture<Boolean> determine(GroupMember member, TopicView topic, int queue) {
        if (member.consumeFrom().equals("CONSUME_FROM_FIRST_OFFSET")
                || RocketMqNames.clientTopic(topic.name()).startsWith(RocketMqNames.RETRY_PREFIX)) {
            return completedFuture(true);
        }
        return broker.reader()
                .range(topic, queue)
                .thenCompose(
                        range ->
                                isZero(range)
                                        ? completedFuture(true)
                                        : storeEnd(topic.partitionId(queue), range.stableEnd()));
    }

    private CompletableFuture<Boolean> storeEnd(long partition, long end) {
        return view.startsAtEnd()
                ? broker.offsets
                        .commit(key, Commit.ofStart(partition, end), null)
                        .thenApply(String::isEmpty)
                : completedFuture(false);
    }
}
