package io.mainstay.head.http.topics;

import io.mainstay.topics.api.ConsumerGroupAdmin;

/// The committed offset of a consumer group in one partition.
///
/// @param offset the next offset that the group reads
/// @param lag number of unread records
record CommittedOffsetJson(String topic, int partition, long offset, long end, long lag) {

    static CommittedOffsetJson of(ConsumerGroupAdmin.GroupOffset committed) {

        return new CommittedOffsetJson(
                committed.topic(),
                committed.partition(),
                committed.offset(),
                committed.end(),
                committed.lag());
    }
}
