package io.mainstay.head.http.rocketmq;

import io.mainstay.rocketmq.admin.MessageLookup;
import io.mainstay.rocketmq.admin.MessagePreview;

import org.jspecify.annotations.Nullable;

import java.util.List;

/// The RocketMQ messages with a key or an id, newest first.
///
/// @param searchedToMs present if a limit stopped the search: messages up to this Unix time may be missing
record RocketMqMatchesJson(List<RocketMqMessageJson> items, @Nullable Long searchedToMs) {

    static RocketMqMatchesJson of(MessageLookup.Result found) {
        return new RocketMqMatchesJson(
                found.messages().stream()
                        .map(MessagePreview::of)
                        .map(RocketMqMessageJson::of)
                        .toList(),
                found.searchedToMs());
    }
}
