package io.mainstay.head.http.topics;

import io.mainstay.topics.api.ConsumerGroupAdmin;
import io.mainstay.topics.api.GroupLag;

import org.jspecify.annotations.Nullable;

import java.util.List;

/// A consumer group, as listed. A number is -1 while it is unknown.
///
/// @param lag number of unread records
/// @param lagMs age of the oldest unread record
record ConsumerGroupJson(
        String name,
        String state,
        String protocol,
        int members,
        List<String> topics,
        long lag,
        long lagMs) {

    static ConsumerGroupJson of(ConsumerGroupAdmin.Group group, @Nullable GroupLag lag) {
        return lag == null
                ? new ConsumerGroupJson(
                        group.name(), group.state(), group.protocol(), -1, List.of(), -1, -1)
                : new ConsumerGroupJson(
                        group.name(),
                        group.state(),
                        group.protocol(),
                        lag.members(),
                        List.copyOf(lag.byTopic().keySet()),
                        lag.records(),
                        lag.lagMs());
    }
}
