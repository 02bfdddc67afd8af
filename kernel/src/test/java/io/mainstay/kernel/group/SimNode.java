package io.mainstay.kernel.group;

import io.mainstay.common.memory.JvmMemory;
import io.mainstay.common.memory.MemoryPool;
import io.mainstay.common.memory.MemoryTree;
import io.mainstay.kernel.directory.NodeIdentity;
import io.mainstay.kernel.group.engine.EngineAccess;
import io.mainstay.kernel.group.engine.EngineTimeouts;
import io.mainstay.kernel.group.engine.Fence;
import io.mainstay.kernel.group.engine.GroupClock;
import io.mainstay.kernel.group.engine.GroupEngine;
import io.mainstay.kernel.group.engine.GroupWiring;
import io.mainstay.kernel.group.engine.HeapExhaustedException;
import io.mainstay.kernel.group.engine.InitialVoters;
import io.mainstay.kernel.group.engine.InitialVoters.Voter;
import io.mainstay.kernel.group.engine.LocalGroup;
import io.mainstay.kernel.group.engine.QuorumLostException;
import io.mainstay.kernel.group.engine.RaftScheduler;
import io.mainstay.kernel.group.log.BatchRef;
import io.mainstay.kernel.group.log.JournalRaftLog;
import io.mainstay.kernel.group.log.JournalStateStore;
import io.mainstay.kernel.group.payload.PayloadCache;
import io.mainstay.kernel.group.sealing.SegmentPolicy;
import io.mainstay.kernel.group.snapshot.SnapshotStore;
import io.mainstay.kernel.group.transport.BulkLink;
import io.mainstay.kernel.group.transport.HoldRules;
import io.mainstay.kernel.group.transport.PeerLink;
import io.mainstay.kernel.group.transport.ShardLayout;
import io.mainstay.kernel.host.RaftGroups;
import io.mainstay.kernel.journal.Journal;
import io.mainstay.kernel.journal.JournalConfig;
import io.mainstay.kernel.journal.JournalStats;
import io.mainstay.kernel.journal.SegmentedJournal;
import io.mainstay.platform.Clock;
import io.mainstay.platform.Disk;
import io.mainstay.platform.Platform;
import io.mainstay.platform.Threads;
import io.mainstay.platform.sim.SimDisk;

import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;

/// One simulated node: the production kernel, with its threads run as events.
public final class SimNode {

    final int id;
    final SimDisk disk;
    final SimScheduler.NodeClock clock;
    final SimClusterTime time;

    /// Until then, the journal has no room for the entries of a leader.
    long fullUntil;

    /// Until then, the apply threads do not run.
    long applyStalledUntil;

    /// The last published offset, by group.
    final long[] publishedOffsets;

    /// The fault injector of each group.
    final List<FaultInjector> faultInjectors = new ArrayList<>();

    final SimSegments segments;
    final LeadershipChecker leadership;
    boolean up;
    int incarnation;
    PeerLink.@Nullable Receiver receiver;
    BulkLink.@Nullable Handler bulk;
    @Nullable RaftGroups groups;

    private final KernelSimulation simulation;
    private final SimScheduler scheduler;
    private final RandomGenerator random;
    private @Nullable Journal journal;
    private final List<SimShard> shards = new ArrayList<>();
    private boolean syncDue;
    private long stalledUntil;
    private int votesSeen;
    private final long[] rebuildsSeen;

    /// The payload state machine of each group, if the workload has payloads.
    private final PayloadMachine[] payloadMachines;

    /// The log position of each group's state machines.
    final CommandPosition[] positions;

    /// Whether each group has installed another replica's snapshot. Only snapshots of data groups
    /// transfer payloads.
    private final boolean[] installedSnapshot;

    SimNode(int id, KernelSimulation simulation, RandomGenerator random) {
        this.id = id;
        this.simulation = simulation;
        this.disk = new SimDisk(simulation.mix.diskBytes);
        this.segments = new SimSegments(disk, simulation);
        this.leadership = new LeadershipChecker(this, simulation.groupCount);
        this.scheduler = simulation.scheduler;
        this.random = random;
        this.clock =
                scheduler
                .new NodeClock(
                        random.nextInt(-simulation.mix.clockSkewMs, simulation.mix.clockSkewMs));
        this.time = new SimClusterTime(simulation, id, clock, simulation.seed);
        this.publishedOffsets = new long[simulation.groupCount];
        this.rebuildsSeen = new long[simulation.groupCount];
        this.payloadMachines = new PayloadMachine[simulation.groupCount];
        this.installedSnapshot = new boolean[simulation.groupCount];
        this.positions = new CommandPosition[simulation.groupCount];
        Arrays.setAll(positions, group -> new CommandPosition());
        for (int group = 0; group < simulation.groupCount; group++) {
            faultInjectors.add(new FaultInjector(() -> simulation.checker.counts.thrown++));
        }
    }

    public static InitialVoters voters(int nodes) {
        List<Voter> all = new ArrayList<>();
        for (int node = 1; node <= nodes; node++) {
            InetSocketAddress address = InetSocketAddress.createUnresolved("node-" + node, 7000);
            all.add(new Voter(node, new Uuid(77, node), address));
        }
        return new InitialVoters(all);
    }

    void start() throws IOException {
        incarnation++;
        faultInjectors.forEach(FaultInjector::disarm);
        Arrays.fill(publishedOffsets, -1);
        Arrays.fill(rebuildsSeen, 0);
        leadership.onNodeStarting();
        PlantedBug plant = simulation.plant;
        Disk seen = plant.disk(disk);
        if (!disk.exists("identity")) {
            new NodeIdentity(
                            NodeIdentity.FORMAT,
                            id,
                            id <= simulation.mix.nodesWithData ? KernelSimulation.DATA_GROUPS : 0,
                            0,
                            "simulated",
                            new Uuid(77, id),
                            plant.joins(
                                    simulation.mix.bootstrapNodes > 0
                                            && id > simulation.mix.bootstrapNodes))
                    .write(disk);
        }
        time.onStarted();
        Platform platform =
                new Platform(
                        time,
                        new SplittableRandom(random.nextLong()),
                        seen,
                        new EventThreads(incarnation),
                        new MemoryTree(JvmMemory.current(), 0, this::isHeapExhausted));
        RaftGroupsConfig config =
                new RaftGroupsConfig(
                        id,
                        KernelSimulation.DATA_GROUPS,
                        simulation.mix.snapshotBytes / 2
                                + random.nextInt(simulation.mix.snapshotBytes),
                        Duration.ofMillis(200 + random.nextInt(2_000)),
                        simulation.mix.maxPendingBytes);
        SimHost host = new SimHost(this, platform, new SplittableRandom(random.nextLong()));
        journal =
                plant.journal(
                        new ForwardingJournal(
                                SegmentedJournal.open(
                                        new JournalConfig(simulation.mix.segmentBytes, 0),
                                        platform)) {
                            @Override
                            public boolean hasRoomToReplicate(int bytes) {
                                return !isExhausted();
                            }

                            @Override
                            public boolean isExhausted() {
                                return scheduler.now() < fullUntil;
                            }
                        });
        groups =
                RaftGroups.open(
                        config,
                        platform,
                        journal,
                        group -> machines(host, plant, group.id()),
                        new Wiring(simulation.network.linkOf(this)));
        segments.onStarted(groups.segments());
        groups.restartRequested()
                .thenRun(() -> schedule(SimScheduler.MS, this::restartForSnapshot));
        groups.addReplicaListener(leadership);
        up = true;
        syncDue = false;
        shards.clear();
        groups.schedulers.all().forEach(each -> shards.add(new SimShard(this, each, random)));
        simulation.workload.onNodeStarted(host);
    }

    private boolean isHeapExhausted() {
        double share = simulation.mix.exhaustedHeapShare;
        return share > 0 && !simulation.isHealed() && random.nextDouble() < share;
    }

    /// The restart may itself be interrupted by a power cut.
    private void restartForSnapshot() {
        simulation.checker.counts.restartsForSnapshots++;
        simulation.crash(this, random.nextBoolean());
    }

    JournalStats journalStats() {
        return journal.stats();
    }

    SimWorkload workload() {
        return simulation.workload;
    }

    /// Runs `task` after the delay if this incarnation of the node is still running.
    void schedule(long nanos, Runnable task) {
        int started = incarnation;
        scheduler.schedule(
                nanos,
                () -> {
                    if (incarnation == started) {
                        task.run();
                        afterStep();
                    }
                });
    }

    void scheduleExternal(long nanos, Runnable task) {
        scheduler.schedule(nanos, task);
    }

    long now() {
        return scheduler.now();
    }

    private List<StateMachine<?, ?>> machines(SimHost host, PlantedBug plant, int group) {
        faultInjectors.get(group).disarm();
        publishedOffsets[group] = -1;
        rebuildsSeen[group] = 0;
        positions[group].next(-1);
        List<StateMachine<?, ?>> watched = new ArrayList<>();
        for (StateMachine<?, ?> machine : simulation.workload.machines(host, group)) {
            if (machine instanceof PayloadMachine shelf) {
                payloadMachines[group] = shelf;
            }
            watched.add(watched(plant.machine(machine, clock), group));
        }
        return watched;
    }

    private <C, R> StateMachine<C, R> watched(StateMachine<C, R> machine, int group) {
        return new CheckedMachine<>(machine, simulation.checker, this, group);
    }

    /// Whether a replica with payloads has applied less than that of `other`. It may then lack some:
    /// a snapshot comes with the payloads that were live in its sender's later state.
    boolean lagsWithPayloads(SimNode other) {
        for (int group = 0; group < payloadMachines.length; group++) {
            if (payloadMachines[group] != null
                    && hosts(group)
                    && publishedOffsets[group] < other.publishedOffsets[group]) {
                return true;
            }
        }
        return false;
    }

    void checkPayloads() {
        checkPayloads(false);
    }

    /// Checks that a leader can read every live payload, with the original content.
    ///
    /// @param isCaughtUp whether followers must have them too
    void checkPayloads(boolean isCaughtUp) {
        segments.count(groups.segments().stats());
        if (segments.hasCorruption()) {
            return;
        }
        for (int group = 0; group < payloadMachines.length; group++) {
            boolean has = !installedSnapshot[group] || GroupKind.DATA.has(group);
            if (payloadMachines[group] != null
                    && has
                    && hosts(group)
                    && (isCaughtUp || group(group).activeLeaderTerm() >= 0)) {
                payloadMachines[group].check(
                        group(group).payloads(), "group %d of node %d".formatted(group, id));
            }
        }
    }

    /// Kills the process or cuts the power, without notifying other nodes.
    void crash(boolean powerCut) {
        if (!up) {
            return;
        }
        up = false;
        incarnation++;
        RaftGroups ended = groups;
        groups = null;
        if (powerCut) {
            simulation.checker.counts.powerCuts++;
            reportUnsyncedEntries(ended);
            disk.powerCut(random);
        } else {
            simulation.checker.counts.kills++;
            disk.killProcess();
        }
    }

    private void reportUnsyncedEntries(RaftGroups ended) {
        if (simulation.nodes > 1) {
            // No unsynced entry is applied.
            return;
        }
        for (GroupEngine engine : ended.engines()) {
            LocalGroup group = engine.group();
            long end = group.log().endOffset().offset();
            for (BatchRef last = group.log().batchContaining(end - 1);
                    last != null && last.recordEnd > journal.synced();
                    last = group.log().batchContaining(end - 1)) {
                end = last.baseOffset;
            }
            simulation.checker.onUnsyncedLost(group.id(), end);
        }
    }

    /// Shuts down cleanly.
    void stop() throws IOException {
        if (up) {
            up = false;
            incarnation++;
            groups.close();
            groups = null;
            journal.close();
            disk.killProcess();
        }
    }

    void stall(long ms) {
        stalledUntil = Math.max(stalledUntil, scheduler.now() + ms * SimScheduler.MS);
    }

    void stallApply(long ms) {
        applyStalledUntil = Math.max(applyStalledUntil, scheduler.now() + ms * SimScheduler.MS);
    }

    void receive(int from, ByteBuffer frame) {
        if (up) {
            receiver.onFrame(from, frame);
            afterStep();
        }
    }

    /// Reports that the connection to `other` has closed.
    void onDisconnected(int other) {
        if (up) {
            receiver.onDisconnected(other);
            afterStep();
        }
    }

    /// Reports that a connection to `other` was refused.
    void onConnectionRefused(int other) {
        if (up) {
            receiver.onConnectionRefused(other);
            afterStep();
        }
    }

    void traced(long value) {
        scheduler.mix(value);
    }

    /// Whether the node is up and has a replica of the group.
    boolean hosts(int group) {
        return up && groups.find(group) != null;
    }

    LocalGroup group(int group) {
        return groups.engine(group).group();
    }

    /// Schedules the work that the last event may have left for the threads.
    void afterStep() {
        if (!up) {
            return;
        }
        shards.forEach(SimShard::scheduleSignaled);
        if (groups.scheduler.syncSignal.consumeSignal() && !syncDue) {
            syncDue = true;
            syncIn(50_000 + (long) (random.nextDouble() * simulation.mix.syncMs * 1e6));
        }
    }

    /// Runs a driver iteration; returns the nanoseconds until the next one.
    long drive(RaftScheduler shard) {
        long wait =
                (simulation.nodes == 1 || simulation.mix.driversSync) && random.nextBoolean()
                        ? shard.driveAndSync()
                        : shard.drive();
        simulation.network.flush();
        check();
        cutPowerAfterVote();
        return wait;
    }

    private void check() {
        for (GroupEngine engine : groups.engines()) {
            LocalGroup group = engine.group();
            Fence fence = group.fence();
            if (fence != null) {
                requireInjectedFault(group, fence.cause());
                continue;
            }
            simulation.checker.counts.rebuilds += group.rebuilds() - rebuildsSeen[group.id()];
            rebuildsSeen[group.id()] = group.rebuilds();
            if (group.status().appliedOffset() >= group.log().endOffset().offset()) {
                simulation.checker.counts.stepsAheadOfLog++;
            }
            var quorum = EngineAccess.quorum(engine.client());
            if (quorum.isLeader()) {
                simulation.checker.onLeader(id, group.id(), quorum.epoch());
            }
        }
    }

    /// Fails the run unless an injected fault caused the group to be fenced.
    private void requireInjectedFault(LocalGroup group, Throwable cause) {
        if (cause instanceof SimulationFailure found) {
            throw found;
        }
        if (!(cause instanceof InjectedFault
                        || cause instanceof QuorumLostException
                        || cause instanceof HeapExhaustedException)
                && !group.isRemoved()) {
            throw new SimulationFailure(
                    "group %d of node %d is fenced: %s".formatted(group.id(), id, cause), cause);
        }
    }

    /// Makes a component of a group throw at its next use, unless the group is already fenced.
    void injectFault(int group, FaultInjector.Part part) {
        if (hosts(group) && !group(group).isFenced()) {
            faultInjectors.get(group).arm(part);
        }
    }

    /// Cuts the power right after a vote or a term was written and before it is synced.
    private void cutPowerAfterVote() {
        double aim = simulation.mix.powerCutAfterVoteShare;
        if (aim == 0 || simulation.isHealed()) {
            return;
        }
        int votes = 0;
        for (GroupEngine engine : groups.engines()) {
            votes += EngineAccess.quorum(engine.client()).epoch();
        }
        boolean hit = votes != votesSeen && random.nextDouble() < aim;
        votesSeen = votes;
        if (hit) {
            int started = incarnation;
            scheduler.schedule(
                    random.nextInt(1_500_000),
                    () -> {
                        if (incarnation == started && !simulation.isHealed()) {
                            simulation.crash(this, true);
                        }
                    });
        }
    }

    private void syncIn(long nanos) {
        int started = incarnation;
        scheduler.schedule(
                nanos,
                () -> {
                    if (incarnation != started) {
                        return;
                    }
                    if (scheduler.now() < stalledUntil) {
                        syncIn(stalledUntil - scheduler.now());
                        return;
                    }
                    syncDue = false;
                    groups.scheduler.syncJournal();
                    afterStep();
                });
    }

    /// Runs an apply iteration; returns the nanoseconds until the next one.
    long apply(RaftScheduler shard) {
        long wait = shard.applyIteration();
        check();
        if (payloadMachines[0] != null && random.nextInt(8) == 0) {
            checkPayloads();
        }
        return wait;
    }

    /// The wiring of this node's groups: production components, except for the network and planted
    /// bugs.
    private final class Wiring extends GroupWiring {

        /// Room for a few payloads, so that some are rejected.
        private final LargeCommands large =
                new LargeCommands(
                        simulation.mix.chunkBytes,
                        MemoryPool.withLimit(30L * simulation.mix.chunkBytes));

        /// Differs between nodes, and after a restart.
        private final ShardLayout layout = new ShardLayout(1 + random.nextInt(2));

        Wiring(PeerLink link) {
            super(link);
        }

        @Override
        public ShardLayout shards() {
            return layout;
        }

        @Override
        public int bulkBytes() {
            return 1_000;
        }

        @Override
        public LargeCommands largeCommands() {
            return large;
        }

        /// A small cache, so that payloads are read from the journal and their extents are packed.
        @Override
        public PayloadCache newPayloadCache() {
            return new PayloadCache(MemoryPool.withLimit(8_000), 3);
        }

        @Override
        public boolean isStandalone() {
            return simulation.nodes == 1;
        }

        @Override
        public SegmentPolicy segmentPolicy(RaftGroupsConfig config) {
            return SimSegments.policy(config);
        }

        @Override
        public EngineTimeouts timeouts() {
            return new EngineTimeouts(300, 150, simulation.mix.requestMs, 90);
        }

        @Override
        public GroupClock newClock(int group, Clock ofNode) {
            GroupClock sound = simulation.plant.time(ofNode);
            return simulation.nodes == 1
                    ? sound
                    : new SimGroupClock(
                            sound,
                            ofNode,
                            (ms, nanos, carried) ->
                                    simulation.checker.onTimestamp(id, group, ms, nanos, carried));
        }

        @Override
        public HoldRules rules() {
            return simulation.plant.rules();
        }

        @Override
        public InitialVoters initialVoters(NodeIdentity identity) {
            return simulation.mix.bootstrapNodes > 0
                    ? InitialVoters.soleVoter(identity)
                    : voters(simulation.nodes);
        }

        @Override
        public JournalRaftLog newLog(int group, Journal journal, SnapshotStore snapshots) {
            SimLog log = simulation.plant.log(group, journal, snapshots, simulation.checker);
            log.faultInjector = faultInjectors.get(group);
            log.onSnapshotInstalled = () -> installedSnapshot[group] |= up;
            return log;
        }

        @Override
        public JournalStateStore newStateStore(int group, int nodeId, Journal journal) {
            return simulation.plant.store(group, nodeId, journal);
        }
    }

    /// The simulation runs the kernel's permanent threads. Each short-lived thread runs as one
    /// event.
    private final class EventThreads implements Threads {
        private final int started;

        EventThreads(int incarnation) {
            this.started = incarnation;
        }

        @Override
        public Handle start(String name, Runnable task) {
            scheduler.schedule(
                    random.nextInt(30_000_000),
                    () -> {
                        if (incarnation == started) {
                            task.run();
                            afterStep();
                        }
                    });
            return () -> {};
        }

        @Override
        public Handle every(String name, Duration period, Runnable work) {
            throw new SimulationFailure("a thread " + name, null);
        }

        @Override
        public Handle startVirtual(String name, Runnable task) {
            throw new SimulationFailure("a thread " + name, null);
        }
    }
}
