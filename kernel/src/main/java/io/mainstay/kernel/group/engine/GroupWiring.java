package io.mainstay.kernel.group.engine;

import io.mainstay.common.memory.MemoryTree;
import io.mainstay.common.memory.PoolKind;
import io.mainstay.kernel.directory.NodeIdentity;
import io.mainstay.kernel.group.LargeCommands;
import io.mainstay.kernel.group.RaftGroupsConfig;
import io.mainstay.kernel.group.RaftLatencies;
import io.mainstay.kernel.group.log.JournalRaftLog;
import io.mainstay.kernel.group.log.JournalStateStore;
import io.mainstay.kernel.group.payload.PayloadCache;
import io.mainstay.kernel.group.sealing.SegmentPolicy;
import io.mainstay.kernel.group.snapshot.SnapshotStore;
import io.mainstay.kernel.group.transport.HoldRules;
import io.mainstay.kernel.group.transport.PeerLink;
import io.mainstay.kernel.group.transport.ShardLayout;
import io.mainstay.kernel.journal.Journal;
import io.mainstay.platform.Clock;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import java.util.function.IntToLongFunction;

/// Supplies the peer link, the settings and the replaceable components of a node's raft groups.
/// Tests override parts of it.
public class GroupWiring {

    private final PeerLink link;
    private final MemoryTree memory;
    private final LargeCommands largeCommands;
    private final RaftLatencies latencies = new RaftLatencies();

    /// See [io.mainstay.kernel.host.RaftGroups#setTimeoutFactor].
    public volatile int timeoutFactor = 1;

    /// See [io.mainstay.kernel.host.RaftGroups#setReplicaHints].
    public volatile IntFunction<List<Integer>> replicaHints = _ -> List.of();

    /// See [io.mainstay.kernel.host.RaftGroups#holdLogs].
    public volatile IntToLongFunction heldFrom = _ -> Long.MAX_VALUE;

    /// See [io.mainstay.kernel.host.RaftGroups#freeze].
    public volatile boolean isFrozen;

    /// See [io.mainstay.kernel.host.RaftGroups#restartRequested].
    public final CompletableFuture<String> restartRequested = new CompletableFuture<>();

    public GroupWiring(PeerLink link) {
        this(link, MemoryTree.ofJvm(0));
    }

    public GroupWiring(PeerLink link, MemoryTree memory) {
        this.link = link;
        this.memory = memory;
        this.largeCommands = LargeCommands.in(memory);
    }

    public RaftLatencies latencies() {
        return latencies;
    }

    public PeerLink link() {
        return link;
    }

    /// Whether this node currently has no peers, so that no other node waits for its responses.
    public boolean isStandalone() {
        return link.peers().isEmpty();
    }

    public ShardLayout shards() {
        return link.shards();
    }

    /// Returns the size of an append from which its group yields to others, see [GroupTickOrder].
    public int bulkBytes() {
        return 128 << 10;
    }

    public EngineTimeouts timeouts() {
        return EngineTimeouts.DEFAULT;
    }

    public GroupClock newClock(int group, Clock clock) {
        return new GroupClock(clock);
    }

    public HoldRules rules() {
        return new HoldRules();
    }

    public PayloadCache newPayloadCache() {
        return new PayloadCache(
                memory.pool(PoolKind.PAYLOAD_CACHE), PayloadCache.DEFAULT_EXTENTS_PER_RUN);
    }

    public SegmentPolicy segmentPolicy(RaftGroupsConfig config) {
        return SegmentPolicy.of(config);
    }

    /// The same instance for all groups.
    public LargeCommands largeCommands() {
        return largeCommands;
    }

    /// Returns the voters of a group that has no log yet.
    public InitialVoters initialVoters(NodeIdentity identity) {
        return InitialVoters.soleVoter(identity);
    }

    public JournalRaftLog newLog(int group, Journal journal, SnapshotStore snapshots) {
        return new JournalRaftLog(group, journal, snapshots);
    }

    public JournalStateStore newStateStore(int group, int nodeId, Journal journal) {
        return new JournalStateStore(group, nodeId, journal);
    }
}
