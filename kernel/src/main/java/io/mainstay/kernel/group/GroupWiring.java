package io.mainstay.kernel.group;

import io.mainstay.kernel.journal.Journal;
import io.mainstay.platform.Clock;

/// Supplies the peer link, the settings and the replaceable components of a node's raft groups.
/// Tests override parts of it.
class GroupWiring {

    private final PeerLink link;
    private final LargeCommands largeCommands = LargeCommands.withDefaults();

    /// See [RaftGroups#setTimeoutFactor].
    volatile int timeoutFactor = 1;

    GroupWiring(PeerLink link) {
        this.link = link;
    }

    PeerLink link() {
        return link;
    }

    /// Whether this node currently has no peers, so that no other node waits for its responses.
    boolean isStandalone() {
        return link.peers().isEmpty();
    }

    EngineTimeouts timeouts() {
        return EngineTimeouts.DEFAULT;
    }

    GroupClock newClock(int group, Clock clock) {
        return new GroupClock(clock);
    }

    HoldRules rules() {
        return new HoldRules();
    }

    PayloadCache newPayloadCache() {
        return new PayloadCache(PayloadCache.DEFAULT_MAX_BYTES, PayloadCache.DEFAULT_EXTENTS_PER_RUN);
    }

    /// The same instance for all groups.
    LargeCommands largeCommands() {
        return largeCommands;
    }

    /// Returns the voters of a group that has no log yet.
    InitialVoters initialVoters(NodeIdentity identity) {
        return InitialVoters.soleVoter(identity);
    }

    JournalRaftLog newLog(int group, Journal journal, SnapshotStore snapshots) {
        return new JournalRaftLog(group, journal, snapshots);
    }

    JournalStateStore newStateStore(int group, int nodeId, Journal journal) {
        return new JournalStateStore(group, nodeId, journal);
    }
}
