package io.mainstay.rocketmq.pop.state;

import io.mainstay.common.codec.Encoded;

import java.util.List;

/// A cursor as one subscription sees it.
///
/// @param epoch ties the cursor to the group's committed offset; 0 if there is no cursor
/// @param version changes with each seek and take, and is never reused
/// @param next the first offset that no take has reached
/// @param floor the lowest offset that is neither acked nor skipped
/// @param room how many more messages may be unacked
/// @param visible the first unacked messages that the subscription may take, by offset
@Encoded
public record CursorView(
        long epoch,
        long version,
        long next,
        long floor,
        int room,
        boolean hasInvisible,
        List<Visible> visible) {
    static final CursorView NONE = new CursorView(0, 0, 0, 0, 0, false, List.of());

    public record Visible(long offset, int deliveries) {}

    /// @param topic the number of the subscribed topic
    /// @param otherFilters the fingerprints of the group's other filters for that topic
    @Encoded
    public record Request(CursorKey key, int topic, List<Long> otherFilters, long nowMs) {}
}
