package io.mainstay.head.http.messaging;

import com.fasterxml.jackson.annotation.JsonInclude;

import io.mainstay.messaging.api.QueuePlacement;

import org.jspecify.annotations.Nullable;

import java.util.List;

/// The nodes that host a queue.
///
/// @param leader `null` while there is none
/// @param online the members that are reachable
record QueuePlacementJson(
        @JsonInclude(JsonInclude.Include.ALWAYS) @Nullable String leader,
        List<String> members,
        List<String> online) {

    static QueuePlacementJson of(QueuePlacement placement) {

        return new QueuePlacementJson(placement.leader(), placement.members(), placement.online());
    }
}
