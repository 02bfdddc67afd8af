package io.mainstay.head.http.topics;

import io.mainstay.topics.api.ConsumerGroupAdmin;

/// The old and the new offset in one partition.
record OffsetChangeJson(int partition, long from, long to) {

    static OffsetChangeJson of(ConsumerGroupAdmin.OffsetChange change) {

        return new OffsetChangeJson(change.partition(), change.from(), change.to());
    }
}
