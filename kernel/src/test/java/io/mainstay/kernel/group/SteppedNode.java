package io.mainstay.kernel.group;

import io.mainstay.common.memory.MemoryPool;
import io.mainstay.common.memory.MemoryTree;
import io.mainstay.kernel.group.engine.GroupWiring;
import io.mainstay.kernel.group.log.JournalRaftLog;
import io.mainstay.kernel.group.payload.PayloadCache;
import io.mainstay.kernel.group.snapshot.SnapshotStore;
import io.mainstay.kernel.group.transport.PeerLink;
import io.mainstay.kernel.host.RaftGroups;
import io.mainstay.kernel.journal.Journal;
import io.mainstay.kernel.journal.JournalConfig;
import io.mainstay.kernel.journal.SegmentedJournal;
import io.mainstay.platform.Platform;
import io.mainstay.platform.Threads;
import io.mainstay.platform.sim.SimClock;
import io.mainstay.platform.sim.SimDisk;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.random.RandomGenerator;

/// A sole voter with `meta` and three data groups, on a simulated disk and clock. The test steps
/// its threads by hand.
public final class SteppedNode {

    public final SimDisk disk;
    public final SimClock clock = new SimClock(1_000_000);
    public final List<ProbeMachine> machines = new ArrayList<>();
    public final List<PayloadMachine> payloadMachines = new ArrayList<>();
    public final List<FaultInjector> logFaults = new ArrayList<>();
    public SegmentedJournal journal;
    public RaftGroups groups;
    private final JournalConfig journalConfig;
    private final SplittableRandom random;
    private final Queue<Runnable> started = new ArrayDeque<>();
    private long snapshotLogBytes = Long.MAX_VALUE;

    /// The highest format level that the state machines of the next process support.
    int supportedLevel = FormatLevel.NEWEST;

    /// Whether its threads behave as on a node without peers.
    public boolean standalone = true;

    private boolean sealing = true;

    public MemoryTree memory = MemoryTree.ofJvm(0);

    /// Wraps the [ProbeMachine]s of the next process.
    public Function<ProbeMachine, StateMachine<?, ?>> wrapper = machine -> machine;

    public SteppedNode() throws IOException {
        this(new SimDisk(64 << 20), new JournalConfig(64 << 10, 0), 5);
    }

    public SteppedNode(SimDisk disk, JournalConfig journalConfig, long seed) throws IOException {
        this.random = new SplittableRandom(seed);
        this.disk = disk;
        this.journalConfig = journalConfig;
        open();
    }

    public SteppedNode snapshotEvery(long bytes) throws IOException {
        snapshotLogBytes = bytes;
        close();
        open();
        return this;
    }

    /// Starts a new process on the same disk; returns when it leads all groups.
    void open() throws IOException {
        machines.clear();
        payloadMachines.clear();
        logFaults.clear();
        started.clear();
        Platform platform = new Platform(clock, random.split(), disk, new QueuedThreads(), memory);
        journal = SegmentedJournal.open(journalConfig, platform);
        groups =
                RaftGroups.open(
                        new RaftGroupsConfig(
                                1, 3, snapshotLogBytes, Duration.ofHours(1), 16L << 20),
                        platform,
                        journal,
                        id -> {
                            machines.add(new ProbeMachine());
                            machines.getLast().supportedLevel = supportedLevel;
                            payloadMachines.add(new PayloadMachine());
                            return List.of(
                                    wrapper.apply(machines.getLast()), payloadMachines.getLast());
                        },
                        new Wiring());
        groups.segments().stores().setPinned(!sealing);
        for (int i = 0; i < 1_000 && !leadsAllGroups(); i++) {
            clock.advance(Duration.ofMillis(10));
            iterate();
        }
    }

    private boolean leadsAllGroups() {
        return groups.hosted().stream()
                .allMatch(group -> group.status().role() == RaftGroup.Role.LEADER);
    }

    public void close() throws IOException {
        groups.close();
        journal.close();
    }

    /// Kills the process. Data in the page cache survives.
    public void kill() throws IOException {
        disk.killProcess();
        open();
    }

    public void powerCut(long seed) throws IOException {
        disk.powerCut(new SplittableRandom(seed));
        open();
    }

    /// Pauses or resumes the sealing of payloads, also across restarts.
    public void setSealing(boolean isOn) {
        sealing = isOn;
        groups.segments().stores().setPinned(!isOn);
    }

    /// Runs one iteration of each thread.
    public void iterate() {
        iterateWithoutBackground();
        runStarted();
    }

    public void iterateWithoutBackground() {
        groups.scheduler.drive();
        groups.scheduler.syncJournal();
        groups.scheduler.applyIteration();
    }

    public void runStarted() {
        for (Runnable body = started.poll(); body != null; body = started.poll()) {
            body.run();
        }
    }

    /// Runs one iteration of a random thread.
    public void step(RandomGenerator picker) {
        switch (picker.nextInt(4)) {
            case 0 -> groups.scheduler.drive();
            case 1 -> groups.scheduler.syncJournal();
            case 2 -> groups.scheduler.applyIteration();
            default -> runStarted();
        }
    }

    /// Runs enough iterations for all work that does not wait for time to pass.
    public void settle() {
        for (int i = 0; i < 20; i++) {
            iterate();
        }
    }

    /// Advances the clock in steps that are small enough to miss no deadline.
    public void advance(Duration time) {
        for (long ms = 0; ms < time.toMillis(); ms += 50) {
            clock.advance(Duration.ofMillis(50));
            iterate();
        }
        settle();
    }

    CompletableFuture<ProposalOutcome> propose(int group, Durability durability, long value) {
        CompletableFuture<ProposalOutcome> told = new CompletableFuture<>();
        groups.group(group).propose(proposal(durability, told, value, 0));
        return told;
    }

    public CompletableFuture<ProposalOutcome> propose(int group, long value) {
        return propose(group, Durability.QUORUM_FSYNC, value);
    }

    /// Creates a proposal whose second completion would fail the test that checks the first.
    public static Proposal proposal(
            Durability durability,
            CompletableFuture<ProposalOutcome> told,
            long value,
            int padding) {
        Proposal proposal =
                new Proposal(
                        durability,
                        outcome -> {
                            if (!told.complete(outcome)) {
                                told.obtrudeException(new AssertionError("answered twice"));
                            }
                        });
        proposal.add(MachineId.PROBE, 1, ByteBuffer.allocate(8 + padding).putLong(0, value));
        return proposal;
    }

    /// Proposes a command for the group's [PayloadMachine].
    public CompletableFuture<ProposalOutcome> proposeToPayloadMachine(
            int group, ByteBuffer command) {
        CompletableFuture<ProposalOutcome> told = new CompletableFuture<>();
        Proposal proposal = new Proposal(Durability.QUORUM_FSYNC, told::complete);
        proposal.add(MachineId.QUEUES, 1, command);
        groups.group(group).propose(proposal);
        return told;
    }

    public RaftGroup.Role role(int group) {
        return groups.group(group).status().role();
    }

    private final class Wiring extends GroupWiring {
        Wiring() {
            super(PeerLink.NONE);
        }

        @Override
        public boolean isStandalone() {
            return standalone;
        }

        /// A small cache, so that payloads are read from the journal and their extents are packed.
        @Override
        public PayloadCache newPayloadCache() {
            return new PayloadCache(MemoryPool.withLimit(8_000), 3);
        }

        @Override
        public JournalRaftLog newLog(int group, Journal ofNode, SnapshotStore snapshots) {
            if (logFaults.size() <= group) {
                logFaults.add(new FaultInjector(() -> {}));
            }
            SimLog log =
                    new SimLog(group, ofNode, snapshots, new SimChecker(4, new PayloadWorkload()));
            log.faultInjector = logFaults.get(group);
            return log;
        }
    }

    private final class QueuedThreads implements Threads {
        @Override
        public Handle start(String name, Runnable body) {
            started.add(body);
            return () -> {};
        }

        @Override
        public Handle every(String name, Duration period, Runnable work) {
            throw new UnsupportedOperationException(name);
        }

        @Override
        public Handle startVirtual(String name, Runnable body) {
            throw new UnsupportedOperationException(name);
        }
    }
}
