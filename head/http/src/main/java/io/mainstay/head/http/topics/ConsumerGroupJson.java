package io.mainstay.head.http.topics;

import io.mainstay.topics.api.ConsumerGroupAdmin;

/// A consumer group, as listed.
record ConsumerGroupJson(String name, String state, String protocol) {

    static ConsumerGroupJson of(ConsumerGroupAdmin.Group group) {

        return new ConsumerGroupJson(group.name(), group.state(), group.protocol());
    }
}
