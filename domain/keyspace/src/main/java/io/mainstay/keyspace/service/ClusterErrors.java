package io.mainstay.keyspace.service;

import io.mainstay.kernel.group.CommandBatcher;
import io.mainstay.kernel.group.ProposalOutcome;
import io.mainstay.keyspace.api.Reply;
import io.mainstay.keyspace.state.CommandOutcome;

/// The error replies for failures of the cluster.
final class ClusterErrors implements CommandBatcher.FailureReplyFactory<CommandOutcome> {
    static final Reply NO_QUORUM =
            tryAgain(
                    "this node cannot reach a majority of the cluster; retry, or use another node");
    static final Reply NOT_CURRENT =
            tryAgain(
                    "this node's replica of the keys is still being created or catching up; retry");
    static final Reply DIVERGED =
            tryAgain(
                    "this node's keys differ from the other replicas and are being repaired; use another node");
    static final Reply NO_BUFFER =
            new Reply.Failure(
                    "OOM the pending commands, transactions and watches of this node's clients fill their share of the heap");

    static final Reply RELAY_FAILED =
            tryAgain("the node that holds the keys is unreachable; retry");
    static final Reply RELAY_UNKNOWN =
            new ClusterErrors().unknown("the node that holds the keys is unreachable").reply();
    static final Reply CROSS_SLOT =
            new Reply.Failure("CROSSSLOT Keys in request don't hash to the same slot");
    static final String KEYS_MOVED = "the keys of its namespace have moved";
    private static final String DISK_FULL = "MISCONF ";

    private static Reply tryAgain(String message) {
        return new Reply.Failure("TRYAGAIN " + message);
    }

    /// Returns the error of a write to several shards, of which some may have applied it.
    static Reply ofPartialWrite(Reply error) {
        return error instanceof Reply.Failure(String message)
                        && (message.startsWith("TRYAGAIN") || message.startsWith(DISK_FULL))
                ? new Reply.Failure(
                        "UNKNOWN only some shards may have applied the command: " + message)
                : error;
    }

    static Reply tooLarge(int maxBytes) {
        return new Reply.Failure(
                "ERR the command or transaction exceeds the limit of " + maxBytes + " bytes");
    }

    /// Whether a write was rejected for lack of disk space. A script's own error never matches.
    static boolean isDiskFull(CommandOutcome outcome) {
        return outcome.database() < 0
                && outcome.reply() instanceof Reply.Failure(String message)
                && message.startsWith(DISK_FULL);
    }

    @Override
    public CommandOutcome rejected(ProposalOutcome.Rejected rejected) {
        return CommandOutcome.of(
                rejected.reason() == ProposalOutcome.Reason.DISK_FULL
                        ? new Reply.Failure(DISK_FULL + rejected.message())
                        : tryAgain(rejected.message()));
    }

    @Override
    public CommandOutcome unknown(String message) {
        return CommandOutcome.of(
                new Reply.Failure(
                        "UNKNOWN the command may or may not have been applied: " + message));
    }
}
