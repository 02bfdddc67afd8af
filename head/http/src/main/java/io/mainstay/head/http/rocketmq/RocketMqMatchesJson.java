package io.mainstay.head.http.rocketmq;

import io.mainstay.rocketmq.admin.MessageLookup;
import io.mainstay.rocketmq.admin.MessagePreview;
import io.mainstay.rocketmq.admin.PendingMessages;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.stream.Stream;

/// The RocketMQ messages with a key or an id, newest first.
///
/// @param searchedToMs present if a limit stopped the search: messages up to this Unix time may be missing
/// @param pendingIncomplete present if a limit stopped the search of the delayed and half messages
record RocketMqMatchesJson(
        List<RocketMqMessageJson> items,
        @Nullable Long searchedToMs,
        @Nullable Boolean pendingIncomplete) {

    static RocketMqMatchesJson of(
            PendingMessages.Matches pending, MessageLookup.Result stored, boolean isWhole) {
        Stream<MessagePreview> previews =
                stored.messages().stream()
                        .map(isWhole ? MessagePreview::whole : MessagePreview::of);
        return new RocketMqMatchesJson(
                Stream.concat(pending.messages().stream(), previews)
                        .map(RocketMqMessageJson::of)
                        .toList(),
                stored.searchedToMs(),
                pending.isComplete() ? null : true);
    }
}
