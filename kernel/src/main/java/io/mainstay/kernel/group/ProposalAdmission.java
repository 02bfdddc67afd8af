package io.mainstay.kernel.group;

import io.mainstay.kernel.group.ProposalOutcome.Reason;

import org.jspecify.annotations.Nullable;

/// Why a member takes no proposal, in words for its client. Any thread.
///
/// @param maxPendingBytes of proposals that are not answered
record ProposalAdmission(LocalGroup group, long maxPendingBytes) {

    /// Why this member has nothing to do with a proposal, whoever leads; null if it has.
    ProposalOutcome.@Nullable Rejected checkAvailable(Proposal proposal) {
        if (group.journal.hasFailed()) {
            return new ProposalOutcome.Rejected(
                    Reason.JOURNAL_FAILED,
                    "this node's journal failed and takes nothing until the node is restarted");
        }
        if (group.isFenced() || group.stopping) {
            return unavailable();
        }
        NewerFormatException newerFormat = group.newerFormat();
        if (newerFormat != null) {
            return new ProposalOutcome.Rejected(
                    Reason.UNAVAILABLE,
                    "raft group "
                            + group.name
                            + " waits for a later release: "
                            + newerFormat.getMessage());
        }
        if (proposal.level() > group.maxFormatLevel.getAsInt()) {
            return new ProposalOutcome.Rejected(
                    Reason.UNAVAILABLE,
                    "this needs format level "
                            + proposal.level()
                            + ", which not all nodes of the cluster may know yet: when all run this release, 'mainstay cluster finalize' ends the upgrade");
        }
        return null;
    }

    /// Why this member does not append a proposal; null if it does.
    ProposalOutcome.@Nullable Rejected checkAppend(Proposal proposal, boolean freeing) {
        ProposalOutcome.Rejected rejection = checkAvailable(proposal);
        if (rejection != null) {
            return rejection;
        }
        DiskQuorum disks = group.diskQuorum;
        if (!freeing && group.journal.isFull() && disks == DiskQuorum.OTHERS_HAVE_SPACE) {
            // Another replica leads in a moment, and the proposer retries there.
            return new ProposalOutcome.Rejected(
                    Reason.NOT_LEADER,
                    "this node's disk is below its watermark (disk.watermark-bytes): another node leads raft group "
                            + group.name
                            + " or is about to");
        }
        if (!freeing && group.journal.isFull()) {
            return new ProposalOutcome.Rejected(
                    Reason.DISK_FULL,
                    "the disk is below its watermark (disk.watermark-bytes): only what frees space is taken");
        }
        if (!group.isActiveLeader()) {
            return notLeader();
        }
        if (!freeing && disks == DiskQuorum.MAJORITY_IS_LOW) {
            return new ProposalOutcome.Rejected(
                    Reason.DISK_FULL,
                    "write rejected: the disks of most replicas are below their watermark (disk.watermark-bytes), so only writes that free space are accepted");
        }
        if (!freeing && group.pendingBytes.get() + proposal.bytes() > maxPendingBytes) {
            return new ProposalOutcome.Rejected(
                    Reason.OVERLOADED,
                    "raft group "
                            + group.name
                            + " has "
                            + group.pendingBytes.get()
                            + " bytes of commands under way, at most "
                            + maxPendingBytes
                            + " are taken");
        }
        return null;
    }

    ProposalOutcome.Rejected unavailable() {
        return new ProposalOutcome.Rejected(
                Reason.UNAVAILABLE,
                "raft group " + group.name + (group.isFenced() ? " is fenced" : " is stopping"));
    }

    private ProposalOutcome.Rejected notLeader() {
        return new ProposalOutcome.Rejected(
                Reason.NOT_LEADER,
                group.leaderTerm >= 0
                        ? "raft group "
                                + group.name
                                + " is applying its log and takes commands after that"
                        : notLeaderMessage(group));
    }

    static String notLeaderMessage(LocalGroup group) {
        int leader = group.leader;
        return "raft group "
                + group.name
                + (leader < 0 ? " has no leader" : " is led by " + group.displayName(leader));
    }
}
