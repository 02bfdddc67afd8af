package io.mainstay.head.http.rocketmq;

import io.mainstay.rocketmq.admin.MessagePage;

import org.jspecify.annotations.Nullable;

import java.util.List;

/// A page of RocketMQ messages.
///
/// @param next the `cursor` of the next page; absent on the last
record RocketMqMessagesJson(List<RocketMqMessageJson> items, @Nullable String next) {

    static RocketMqMessagesJson of(MessagePage page) {
        MessagePage.Cursor next = page.next();
        return new RocketMqMessagesJson(
                page.messages().stream().map(RocketMqMessageJson::of).toList(),
                next == null ? null : next.toString());
    }
}
