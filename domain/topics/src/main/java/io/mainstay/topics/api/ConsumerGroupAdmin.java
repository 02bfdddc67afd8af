package io.mainstay.topics.api;

import io.mainstay.common.Result;
import io.mainstay.common.codec.Encoded;
import io.mainstay.common.codec.Tag;

import java.util.List;
import java.util.concurrent.CompletableFuture;

/// Lists, describes and deletes consumer groups and resets their offsets, for the admin API.
/// Thread-safe; nothing blocks.
public interface ConsumerGroupAdmin {

    /// The error message to report when a result completes exceptionally.
    String UNAVAILABLE = "The group coordinator is loading or unreachable; try again";

    /// Lists all groups, sorted by name. Fails if a coordinator is loading, rather than omitting
    /// groups.
    CompletableFuture<List<Group>> list();

    /// Returns a group's members and committed offsets; both are empty if the group does not exist.
    /// Fails if its coordinator is loading or unreachable.
    CompletableFuture<Details> describe(String name);

    /// Resets a group's committed offsets for a topic. The group must have no active consumers.
    ///
    /// @param dryRun computes the new offsets without committing them
    CompletableFuture<ResetOutcome> resetOffsets(
            String name, TopicView topic, ResetTarget to, boolean dryRun);

    /// Deletes a group and its committed offsets. The group must have no active consumers.
    /// A rejection is `NOT_FOUND`, or `CONFLICT` if it has some.
    CompletableFuture<Result<Result.Empty>> delete(String name);

    /// The target of an offset reset. An out-of-range offset is clamped to the partition's range.
    sealed interface ResetTarget {
        /// The log start offset.
        @Tag(0)
        record Earliest() implements ResetTarget {}

        /// The log end offset.
        @Tag(1)
        record Latest() implements ResetTarget {}

        @Tag(2)
        record Offset(long offset) implements ResetTarget {}

        /// The first record with that timestamp or a later one.
        ///
        /// @param unixMs Unix time in milliseconds
        @Tag(3)
        record Since(long unixMs) implements ResetTarget {}

        /// @param offsets one for each partition, in order
        @Tag(4)
        record PerPartition(List<Long> offsets) implements ResetTarget {}
    }

    /// The outcome of an offset reset.
    @Encoded
    sealed interface ResetOutcome {
        @Tag(1)
        record Done(List<OffsetChange> changes) implements ResetOutcome {}

        /// @param message a human-readable reason
        @Tag(0)
        record Rejected(String message) implements ResetOutcome {}
    }

    /// @param from the previously committed offset, or -1 if there was none
    record OffsetChange(int partition, long from, long to) {}

    /// @param state Kafka's name of the state: `Stable`, `Empty`, `PreparingRebalance` …
    /// @param protocol `classic` or `consumer`
    @Encoded
    record Group(String name, String state, String protocol) {}

    @Encoded
    record Details(String name, List<Member> members, List<GroupOffset> offsets) {

        /// Whether the group has members or committed offsets.
        public boolean isInUse() {
            return !members.isEmpty() || !offsets.isEmpty();
        }
    }

    /// @param host the address that the member connected from
    record Member(String id, String client, String host) {}

    /// @param offset the offset of the next record that the group reads
    /// @param end the log end offset, or -1 if it is currently unknown
    record GroupOffset(String topic, int partition, long offset, long end) {

        /// Returns the consumer lag in records, or -1 if it is unknown.
        public long lag() {
            return end < 0 ? -1 : Math.max(0, end - offset);
        }
    }
}
