package io.mainstay.messaging.queue.command;

import io.mainstay.common.codec.Encoded;
import io.mainstay.kernel.group.FormatLevel;
import io.mainstay.messaging.queue.command.QueueCommand.Decide;
import io.mainstay.messaging.queue.command.QueueCommand.Prepare;

import org.jspecify.annotations.Nullable;

import java.util.List;

/// The role of one raft group in a two-phase commit.
///
/// @param decider the raft group whose log has the decision
/// @param prepared for the decider, the other raft groups; otherwise empty
@Encoded
public record CommitRole(CommitId id, int decider, List<Integer> prepared) {

    public static final int LEVEL = FormatLevel.V0_4;

    /// The decider of a part of an XA branch. No raft group has this id.
    public static final int XA = Integer.MAX_VALUE;

    /// Whether the acked messages stay with their consumers, which process them again after a rollback.
    public static boolean keepsDeliveries(@Nullable CommitRole role) {
        return role != null && role.decider == XA;
    }

    public boolean isDecider() {
        return !prepared.isEmpty();
    }

    /// Returns the command that precedes the group's publishes and acks in their log entry.
    public QueueCommand toCommand() {
        return isDecider() ? new Decide(id, prepared) : new Prepare(id, decider);
    }
}
