package io.mainstay.kernel.group;

import java.util.function.Consumer;

/// The faults that a simulation injects, and their rates. Times are simulated milliseconds; a mean
/// of 0 means never.
public final class FaultMix {

    /// Duration of the fault phase, after which everything heals.
    public int chaosMs = 8_000;

    /// Mean time between two operations of a group's clients.
    public double opMs = 8;

    /// Share of reads among operations.
    public double readShare = 0.2;

    /// Share of commands that are submitted at any replica and forwarded to the leader.
    public double submitShare = 0.4;

    /// Share of commands with the durability `LEADER_MEMORY`, in addition to those that get it at
    /// random.
    double memoryShare;

    /// Share of frames that are lost.
    double loss = 0.02;

    /// Share of frames that arrive twice.
    double duplicates = 0.02;

    /// The longest delay of a slow frame; one in eight is slow.
    double delayMs = 20;

    /// Mean time between two network partitions.
    public int partitionMs = 900;

    /// Mean time between two disconnects with an immediate reconnect.
    public int disconnectMs = 500;

    /// The engine's request timeout.
    int requestMs = 200;

    /// The node, if any, whose raft engine is older than that of the others.
    int olderNode;

    /// Whether one node is down until everything heals.
    boolean oneNodeDown;

    /// Mean time between two process kills.
    public int killMs = 3_000;

    /// Mean time between two power cuts of one node.
    public int powerMs = 2_000;

    /// Mean time between two power cuts of all nodes at once.
    public int blackoutMs = 6_000;

    /// Mean time between two stalls of a node's disk, and the longest of them.
    public int stallMs = 700;

    int maxStallMs = 200;

    /// Mean time between two stalls of a node's apply threads, and the longest of them.
    public int applyStallMs;

    int maxApplyStallMs = 800;

    /// The longest ordinary sync.
    double syncMs = 2;

    /// Whether drivers in a multi-node cluster sync inline in every second iteration, as a
    /// standalone driver always does. An inline sync takes no time, so faults hit less unsynced
    /// data.
    boolean driversSync;

    /// Mean time between two resignations of a leader.
    public int resignMs = 4_000;

    /// Mean time between two injected exceptions in a group of one node.
    public int throwMs = 1_500;

    /// Number of nodes that bootstrap the cluster; the others join it. 0 means all.
    int bootstrapNodes;

    /// Number of nodes that start with replicas of the data groups.
    int nodesWithData = Integer.MAX_VALUE;

    /// Mean time between two changes of the voters of a group.
    int votersMs;

    /// The time at which one node is lost permanently and the last node replaces it; 0 means never.
    int nodeLossMs;

    /// Mean interval at which a data group is moved off a node, or back; see [ReplicaMoveScenario].
    public int replicaMoveMs;

    /// The initial skew of a node's clock, and the size of its occasional jumps.
    int clockSkewMs = 60_000;

    int clockJumpMs = 5_000;

    /// Share of term changes that are immediately followed by a power cut of the node.
    double powerCutAfterVoteShare;

    /// Size of a journal segment; no record is larger.
    int segmentBytes = 64 << 10;

    /// Max pending command bytes of a group.
    int maxPendingBytes = 1 << 20;

    /// Log bytes after which a group takes a snapshot, randomized between 0.5 and 1.5 times this
    /// value.
    public int snapshotBytes = 20_000;

    /// Payload bytes in one entry of a large command.
    public int chunkBytes = LargeCommands.CHUNK_BYTES;

    /// Mean time between two corruptions of a sealed segment of the first node.
    int bitRotMs;

    /// Mean time between two periods in which a node has no room for the entries of its leaders.
    int fullDiskMs;

    /// Share of the snapshot loads that find no room beside the old state.
    double exhaustedHeapShare;

    /// The size of each node's disk.
    public long diskBytes = 64L << 20;

    private FaultMix() {}

    /// Returns a mix with all faults.
    public static FaultMix allFaults() {
        return new FaultMix();
    }

    /// Returns a mix with all faults, adjusted by `change`.
    public static FaultMix allFaultsWith(Consumer<FaultMix> change) {
        FaultMix mix = new FaultMix();
        change.accept(mix);
        return mix;
    }

    /// Returns a mix with all faults, but with synchronized clocks and space for large entries.
    ///
    /// @param opMs mean time between two operations of a group's own clients
    public static FaultMix withGoodClocks(int chaosMs, int opMs) {
        return allFaultsWith(
                mix -> {
                    mix.chaosMs = chaosMs;
                    mix.opMs = opMs;
                    mix.clockSkewMs = 500;
                    mix.clockJumpMs = 200;
                    mix.segmentBytes = 256 << 10;
                    mix.maxPendingBytes = 100 << 10;
                });
    }

    /// Keeps the nodes' clocks skewed, but steps them by at most a millisecond.
    public FaultMix withConstantSkew() {
        clockJumpMs = 1;
        return this;
    }

    /// Returns a mix whose only faults are leader resignations.
    ///
    /// @param resignMs mean time between two resignations
    public static FaultMix onlyNewLeaders(int chaosMs, int resignMs) {
        return allFaultsWith(
                mix -> {
                    mix.heal();
                    mix.chaosMs = chaosMs;
                    mix.resignMs = resignMs;
                    mix.opMs = 100;
                    mix.partitionMs = 0;
                    mix.disconnectMs = 0;
                    mix.killMs = 0;
                    mix.powerMs = 0;
                    mix.blackoutMs = 0;
                    mix.stallMs = 0;
                    mix.throwMs = 0;
                    mix.clockSkewMs = 500;
                    mix.clockJumpMs = 200;
                });
    }

    /// Stops all faults. The nodes' configuration is unchanged.
    public void heal() {
        loss = 0;
        duplicates = 0;
        delayMs = 0;
        stallMs = 0;
        syncMs = 1;
        powerCutAfterVoteShare = 0;
    }
}
