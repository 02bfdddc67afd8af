package io.mainstay.head.http.topics;

import io.mainstay.topics.api.ConsumerGroupAdmin;
import io.mainstay.topics.api.GroupLag;

/// The committed offset of a consumer group in one partition.
///
/// @param offset the next offset that the group reads
/// @param lag number of unread records
/// @param lagMs age of the first unread record; -1 if unknown
record CommittedOffsetJson(
        String topic, int partition, long offset, long end, long lag, long lagMs) {

    static CommittedOffsetJson of(GroupLag.Partition partition) {
        ConsumerGroupAdmin.GroupOffset committed = partition.committed();
        return new CommittedOffsetJson(
                committed.topic(),
                committed.partition(),
                committed.offset(),
                committed.end(),
                committed.lag(),
                partition.lagMs());
    }
}
