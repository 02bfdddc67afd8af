package io.mainstay.head.http.topics;

import io.mainstay.topics.api.ConsumerGroupAdmin;
import io.mainstay.topics.api.GroupLag;

import java.util.List;

/// The position of a consumer group in one partition.
///
/// @param offset the committed offset; without one, the log start offset
/// @param lag number of unread records
/// @param lagMs age of the first unread record; -1 if unknown
/// @param members the ids of the members that hold the partition
record CommittedOffsetJson(
        String topic,
        int partition,
        long offset,
        long end,
        long lag,
        long lagMs,
        boolean committed,
        List<String> members) {

    static CommittedOffsetJson of(GroupLag.Partition partition) {
        ConsumerGroupAdmin.GroupOffset position = partition.position();
        return new CommittedOffsetJson(
                position.topic(),
                position.partition(),
                position.offset(),
                position.end(),
                position.lag(),
                partition.lagMs(),
                partition.isCommitted(),
                partition.members());
    }
}
