package io.mainstay.kernel.archive;

import io.mainstay.common.memory.MemoryTree;
import io.mainstay.kernel.cluster.MembersMachine;
import io.mainstay.kernel.group.GroupInfo;
import io.mainstay.kernel.group.PayloadMachine;
import io.mainstay.kernel.group.RaftGroupsConfig;
import io.mainstay.kernel.group.SimHost;
import io.mainstay.kernel.group.StateMachine;
import io.mainstay.kernel.host.RaftGroups;
import io.mainstay.kernel.journal.JournalConfig;
import io.mainstay.kernel.journal.SegmentedJournal;
import io.mainstay.kernel.placement.DataGroupsMachine;
import io.mainstay.kernel.recovery.PartDirectory;
import io.mainstay.kernel.runtime.TicketMachine;
import io.mainstay.platform.Platform;
import io.mainstay.platform.Threads;
import io.mainstay.platform.sim.SimClock;
import io.mainstay.platform.sim.SimDisk;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;

/// The replicas of a standby on a simulated disk. Its threads run while its replayer waits.
final class SimStandby implements Threads {
    private static final int MAX_STEPS = 100_000;

    private final LogArchive archive;
    private final SplittableRandom random;
    private final SimDisk disk = new SimDisk(1L << 30);
    private final SimClock clock = new SimClock(1_000_000);
    private final Queue<Runnable> started = new ArrayDeque<>();
    private final Map<Integer, TicketMachine> machines = new TreeMap<>();
    private final String directory;
    private RaftGroups groups;
    ArchiveReplayer replayer;

    SimStandby(LogArchive archive, long seed) throws IOException {
        this.archive = archive;
        this.random = new SplittableRandom(seed);
        this.directory = RaftGroups.newDirectoryId(platform());
        open();
    }

    private Platform platform() {
        return new Platform(clock, random.split(), disk, this, MemoryTree.ofJvm(0));
    }

    private void open() throws IOException {
        started.clear();
        Platform platform = platform();
        SegmentedJournal journal = SegmentedJournal.open(new JournalConfig(256 << 10, 0), platform);
        RaftGroupsConfig config =
                new RaftGroupsConfig(
                        PartDirectory.PROVISIONAL_NODE,
                        1,
                        0,
                        false,
                        20_000,
                        Duration.ofSeconds(1),
                        16L << 20,
                        new RaftGroupsConfig.JoinInfo(archive.cluster(), directory, 0));
        groups = RaftGroups.open(config, platform, journal, this::machinesOf);
        replayer = new ArchiveReplayer(archive, groups, journal, _ -> true, this::await);
    }

    private List<StateMachine<?, ?>> machinesOf(GroupInfo group) {
        TicketMachine tickets = new TicketMachine((_, _) -> {});
        machines.put(group.id(), tickets);
        return group.id() == 0
                ? List.of(
                        new MembersMachine(),
                        new DataGroupsMachine(() -> ArchiveWorkload.INITIAL_GROUPS),
                        tickets)
                : List.of(new PayloadMachine(), tickets);
    }

    /// Stands for a base backup of one group.
    void load(int group, List<ByteBuffer> batches) {
        if (group != 0) {
            await(groups.addReplicas(Set.of(group), ArchiveWorkload.INITIAL_GROUPS)::isDone);
        }
        groups.engine(group)
                .group()
                .runOnDriver(() -> groups.engine(group).appendArchived(batches));
        step();
    }

    void powerCut() throws IOException {
        disk.powerCut(random.split());
        open();
    }

    List<Long> tickets(int group) {
        return machines.get(group).tickets();
    }

    /// Whether a group has deleted log that a snapshot covers.
    boolean hasTrimmedLog() {
        return groups.hosted().stream()
                .anyMatch(each -> groups.findLog(each.id()).startOffset() > 0);
    }

    private void await(BooleanSupplier condition) {
        for (int steps = 0; !condition.getAsBoolean(); steps++) {
            SimHost.require(steps < MAX_STEPS, "the standby makes no progress");
            step();
        }
    }

    private void step() {
        clock.advance(Duration.ofMillis(5));
        groups.scheduler.drive();
        groups.scheduler.syncJournal();
        groups.scheduler.applyIteration();
        for (Runnable body = started.poll(); body != null; body = started.poll()) {
            body.run();
        }
    }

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
