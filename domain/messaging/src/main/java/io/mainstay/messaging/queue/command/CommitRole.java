package io.mainstay.messaging.queue.command;

import io.mainstay.common.codec.Encoded;
import io.mainstay.kernel.group.FormatLevel;
import io.mainstay.messaging.queue.command.QueueCommand.Decide;
import io.mainstay.messaging.queue.command.QueueCommand.Prepare;

import java.util.List;

/// The role of one raft group in a two-phase commit.
///
/// @param decider the raft group whose log has the decision
/// @param prepared for the decider, the other raft groups; otherwise empty
@Encoded
public record CommitRole(CommitId id, int decider, List<Integer> prepared) {

    public static final int LEVEL = FormatLevel.V0_4;

    public boolean isDecider() {
        return !prepared.isEmpty();
    }

    /// Returns the command that precedes the group's publishes and acks in their log entry.
    public QueueCommand toCommand() {
        return isDecider() ? new Decide(id, prepared) : new Prepare(id, decider);
    }
}
