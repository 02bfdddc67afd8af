package io.mainstay.head.http.topics;

import io.mainstay.topics.api.ConsumerGroupAdmin;
import io.mainstay.topics.api.GroupLag;

import java.util.List;

/// The members and committed offsets of a consumer group.
record ConsumerGroupDetailsJson(
        String name, List<ConsumerGroupMemberJson> members, List<CommittedOffsetJson> positions) {

    static ConsumerGroupDetailsJson of(ConsumerGroupAdmin.Details details, GroupLag lag) {

        return new ConsumerGroupDetailsJson(
                details.name(),
                details.members().stream().map(ConsumerGroupMemberJson::of).toList(),
                lag.partitions().stream().map(CommittedOffsetJson::of).toList());
    }
}
