package io.mainstay.kernel.group;

import java.util.concurrent.Executor;

/// One raft group of this node: the door through which a domain changes and reads state. Thread-safe.
public interface RaftGroup {

    GroupInfo info();

    default int id() {
        return info().id();
    }

    /// See [GroupInfo#name].
    default String name() {
        return info().name();
    }

    /// Appends the proposal to the log if this node leads the group. Never blocks; the completion is called exactly once.
    void propose(Proposal proposal);

    /// Brings the proposal into the log through whoever leads the group, and answers when this
    /// member has applied it: from then on its own views show it. While there is no leader it
    /// waits, and a change of leader is no event: the outcome is [unknown][ProposalOutcome.Unknown]
    /// only if nothing was heard for ten seconds.
    ///
    /// For what clients ask for. What a leader decides by itself is [proposed][#propose], since it
    /// may be wrong when another one leads.
    ///
    /// @param proposal of the level [Durability#QUORUM_FSYNC]
    /// @param freeing as in [#proposeFreeing]
    default void submit(Proposal proposal, boolean freeing) {
        if (freeing) {
            proposeFreeing(proposal);
        } else {
            propose(proposal);
        }
    }

    /// As [#propose], for commands that free space (cancel, delete, settle) and few others that whoever leads must not be without: taken from the reserve
    /// when the disk watermark refuses others, and however many bytes are under way.
    void proposeFreeing(Proposal proposal);

    /// The calling thread works in turns, as event loops do. What it proposes from now on to any
    /// group of this node it writes itself at the end of a turn, and if that is little and quickly
    /// synced it applies it, too: completions and listeners run there. To wake other threads for a
    /// single change costs more than the change.
    ///
    /// @param afterIteration runs a task on the calling thread, after its present turn
    default void enableInlineCommit(Executor afterIteration) {}

    /// The group commit of this node, for those who gather commands before they propose them.
    default GroupCommit groupCommit() {
        return GroupCommit.IMMEDIATE;
    }

    /// A linearizable read without a log entry, at any member: calls `ready` on the apply thread when this member's views show everything
    /// that was acknowledged before this call, on whichever node, or `failed` if that cannot be known (no leader for two seconds).
    void awaitReadable(Runnable ready, java.util.function.Consumer<ProposalOutcome> failed);

    /// Runs a task on the apply thread, after what was applied before and in the order of calls: for what belongs to the state but not into the log. If the
    /// group is fenced or the node stops, `dropped` runs instead, on any thread.
    void execute(Runnable task, Runnable dropped);

    /// The memory that large commands of this node share.
    default LargeCommands largeCommands() {
        return LargeCommands.withDefaults();
    }

    /// Whether the cluster's format level allows [large commands][LargeCommands]. It does not
    /// during an upgrade from 0.2.0, until `cluster finalize`.
    default boolean acceptsLargeCommands() {
        return true;
    }

    /// The bytes of commands that were applied.
    PayloadStore payloads();

    /// Whether this member leads the group or has heard from its leader of late. [#status] names the last leader for as long as there is no other. One volatile read, a moment old.
    default boolean hasLiveLeader() {
        return status().role().hasLeader();
    }

    /// Whether other nodes vote in the group: an entry costs questions, answers and syncs there, too. One volatile read, a moment old.
    default boolean isReplicated() {
        return false;
    }

    /// The progress of the other members if this member leads, else none. One volatile read, up to
    /// a second old.
    default java.util.List<ReplicaProgress> followers() {
        return java.util.List.of();
    }

    GroupStatus status();

    /// The acknowledgements that this member received as the leader.
    default FollowerAcks followerAcks() {
        return new FollowerAcks();
    }

    /// The time by which is judged what is due in this group, Unix time in milliseconds: that of its leader, which this member carries on. Entries are stamped
    /// with it. May be some milliseconds before the last stamp where this member does not lead.
    long timeMs();

    /// Whether the group is fenced and does not come back by itself: a restart of the node, another version or a backup is needed.
    boolean isPermanentlyFenced();

    /// Told of leadership changes on the apply thread, after all entries of earlier terms are applied; told at once of the
    /// present state when added.
    void addListener(LeadershipListener listener);

    interface LeadershipListener {
        /// This member leads from now on and has applied everything of earlier terms.
        void onLeadershipGained(int term);

        /// This member leads no more (or the group is fenced).
        void onLeadershipLost(int term);
    }

    /// A moment of a group; may be old when read.
    ///
    /// @param name as [RaftGroup#name]
    /// @param leader id of the leading node, or -1
    /// @param rebuilds how often the group was fenced and brought back in this process
    /// @param appendedBytes of entries that came since the start, or the last rebuild
    record GroupStatus(
            int id,
            String name,
            Role role,
            int term,
            int leader,
            java.util.List<Integer> voters,
            long appliedOffset,
            long highWatermark,
            long endOffset,
            long snapshotOffset,
            long logStartOffset,
            long bytesUnderWay,
            long rebuilds,
            long appendedBytes) {}

    enum Role {
        LEADER,
        FOLLOWER,
        CANDIDATE,
        OBSERVER,
        FENCED,
        STARTING;

        /// Whether the group has a leader that this member knows.
        public boolean hasLeader() {
            return this == LEADER || this == FOLLOWER || this == OBSERVER;
        }
    }
}
