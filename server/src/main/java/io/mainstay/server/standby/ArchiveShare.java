package io.mainstay.server.standby;

import io.mainstay.common.codec.Encoded;
import io.mainstay.kernel.group.GroupKind;

/// The raft groups that one of several nodes restores from an archive. The division depends only on
/// the ids, so it holds for groups that are created later, and for parts that begin at different bases.
///
/// @param number 1 to `count`
@Encoded
public record ArchiveShare(int number, int count) {
    public static final ArchiveShare ALL = new ArchiveShare(1, 1);

    /// Part 1 has the first data group, and the groups that are not placed.
    int partOf(int group) {
        return GroupKind.isPlacedGroup(group)
                ? (GroupKind.of(group).number(group) - 1) % count + 1
                : 1;
    }

    /// Groups that do not outlive their node are in no part.
    boolean includes(int group) {
        return GroupKind.isKnown(group)
                && !GroupKind.of(group).isNodeLocal()
                && partOf(group) == number;
    }

    public boolean isFirst() {
        return number == 1;
    }

    public boolean isWhole() {
        return count == 1;
    }
}
