package io.mainstay.log.api;

import java.util.List;
import java.util.concurrent.CompletableFuture;

/// Consumer groups, for people and tools of ours. Thread-safe; nothing blocks.
public interface ConsumerGroupAdmin {

    /// The reason to give when a result completes exceptionally.
    String UNAVAILABLE = "The group coordinator is loading or unreachable; try again";

    /// All of them by name. Fails if a coordinator is loading, rather than leaving groups out.
    CompletableFuture<List<Group>> list();

    /// Who reads for a group, and how far it has read; without members and positions if there is no such group.
    /// Fails if its coordinator is loading or unreachable.
    CompletableFuture<Details> describe(String name);

    /// Lets a group go on elsewhere in a topic, which must have no reader of that group at the moment.
    ///
    /// @param dryRun only tells what would happen
    CompletableFuture<ResetOutcome> resetOffsets(String name, TopicView topic, ResetTarget to, boolean dryRun);

    /// Where a group goes on: an offset that is not there becomes the nearest one that is.
    sealed interface ResetTarget {
        /// With the oldest record.
        record Earliest() implements ResetTarget {}

        /// Behind the newest record.
        record Latest() implements ResetTarget {}

        record Offset(long offset) implements ResetTarget {}

        /// With the first record of that time or later.
        ///
        /// @param unixMs Unix time in milliseconds
        record Since(long unixMs) implements ResetTarget {}
    }

    /// What became of it.
    sealed interface ResetOutcome {
        record Done(List<OffsetChange> changes) implements ResetOutcome {}

        /// @param message for people
        record Rejected(String message) implements ResetOutcome {}
    }

    /// @param from the offset until now; -1: none was known
    record OffsetChange(int partition, long from, long to) {}

    /// @param state as Kafka calls it: `Stable`, `Empty`, `PreparingRebalance` …
    /// @param protocol `classic` or `consumer`
    record Group(String name, String state, String protocol) {}

    record Details(String name, List<Member> members, List<GroupOffset> offsets) {}

    /// @param host from where it connected
    record Member(String id, String client, String host) {}

    /// @param offset of the next record that the group reads
    /// @param end behind the newest record; -1 if nobody knows at the moment
    record GroupOffset(String topic, int partition, long offset, long end) {

        /// Records that wait; -1 if nobody knows.
        public long lag() {
            return end < 0 ? -1 : Math.max(0, end - offset);
        }
    }
}
