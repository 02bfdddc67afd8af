package io.mainstay.rocketmq.admin;

import java.util.List;
import java.util.Map;

/// The history of one message.
///
/// @param events oldest first
/// @param passedByGroup whether each group has committed an offset beyond the message
/// @param isComplete false if a search limit or a permission may hide events
public record MessageTrace(
        List<Event> events, Map<String, Boolean> passedByGroup, boolean isComplete) {

    /// The last three fields may be empty.
    public record Event(long timeMs, String type, String group, String client, String detail) {}
}
