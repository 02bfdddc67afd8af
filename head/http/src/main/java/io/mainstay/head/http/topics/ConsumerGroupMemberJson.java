package io.mainstay.head.http.topics;

import io.mainstay.topics.api.ConsumerGroupAdmin;

/// A member of a consumer group.
record ConsumerGroupMemberJson(String id, String client, String host) {

    static ConsumerGroupMemberJson of(ConsumerGroupAdmin.Member member) {

        return new ConsumerGroupMemberJson(member.id(), member.client(), member.host());
    }
}
