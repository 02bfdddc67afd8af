package io.mainstay.kernel.group;

import java.util.function.Consumer;

/// Which faults a simulation meets and how often. Times are simulated milliseconds; a mean of 0 means never.
public final class FaultMix {

    /// How long faults go on before everything heals.
    int chaosMs = 8_000;

    /// Mean time between two operations of a group's clients.
    double opMs = 8;

    /// Share of reads among operations.
    double readShare = 0.2;

    /// Share of commands that are submitted at any member, whoever leads.
    double submitShare = 0.4;

    /// Share of commands that are content with the leader's memory, beside those that are by chance.
    double memoryShare;

    /// Share of frames that are lost.
    double loss = 0.02;

    /// Share of frames that arrive twice.
    double duplicates = 0.02;

    /// The longest delay of a slow frame; one in eight is slow.
    double delayMs = 20;

    /// Mean time between two cuts of the network.
    int partitionMs = 900;

    /// Mean time between two ends of connections that are opened again at once.
    int disconnectMs = 500;

    /// After which the engine gives a request up that nobody answers.
    int requestMs = 200;

    /// The node, if any, whose raft engine is older than that of the others.
    int olderNode;

    /// One of the nodes is not there before everything heals.
    boolean oneNodeDown;

    /// Mean time between two ends of a process.
    int killMs = 3_000;

    /// Mean time between two power cuts of one node.
    int powerMs = 2_000;

    /// Mean time between two power cuts of all nodes at once.
    int blackoutMs = 6_000;

    /// Mean time between two stalls of a node's disk, and the longest of them.
    int stallMs = 700;

    int maxStallMs = 200;

    /// The longest ordinary sync.
    double syncMs = 2;

    /// Drivers of several nodes sync by themselves at every second turn, as a lone one always does. Such a sync takes no time, so a fault finds less that is not synced.
    boolean driversSync;

    /// Mean time between two resignations of a leader.
    int resignMs = 4_000;

    /// Mean time between two exceptions in a part of one node's group.
    int throwMs = 1_500;

    /// How many nodes found the cluster; the others join it. 0 for all of them.
    int bootstrapNodes;

    /// Mean time between two changes of the voters of a group.
    int votersMs;

    /// When one of the nodes is gone for good, and the last one takes its place; 0: never.
    int nodeLossMs;

    /// How far a node's clock is off at the beginning, and how far it jumps now and then.
    int clockSkewMs = 60_000;

    int clockJumpMs = 5_000;

    /// Share of changes of term after which the node's power is cut within a moment.
    double powerCutAfterVoteShare;

    /// Bytes of a segment of the journal: no record is larger.
    int segmentBytes = 64 << 10;

    /// Bytes of commands under way that a group takes.
    int maxPendingBytes = 1 << 20;

    /// Bytes of log after which a group takes a snapshot, half to one and a half times as many.
    int snapshotBytes = 20_000;

    /// Payload bytes in one entry of a large command.
    int chunkBytes = LargeCommands.CHUNK_BYTES;

    private FaultMix() {}

    /// Everything at once.
    public static FaultMix allFaults() {
        return new FaultMix();
    }

    /// Everything at once, but for what `change` sets.
    static FaultMix allFaultsWith(Consumer<FaultMix> change) {
        FaultMix mix = new FaultMix();
        change.accept(mix);
        return mix;
    }

    /// Everything at once, with clocks that somebody looks after and room for large entries.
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

    /// Leaders resign and are followed by others; all else is well.
    ///
    /// @param resignMs mean time between two of them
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

    /// No faults any more; what the members were configured with stays.
    void heal() {
        loss = 0;
        duplicates = 0;
        delayMs = 0;
        stallMs = 0;
        syncMs = 1;
        powerCutAfterVoteShare = 0;
    }
}
