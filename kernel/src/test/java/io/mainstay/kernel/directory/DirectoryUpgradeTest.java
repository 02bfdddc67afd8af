package io.mainstay.kernel.directory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mainstay.kernel.group.Durability;
import io.mainstay.kernel.group.FormatLevel;
import io.mainstay.kernel.group.GroupInfo;
import io.mainstay.kernel.group.GroupKind;
import io.mainstay.kernel.group.MachineId;
import io.mainstay.kernel.group.PlantedBug;
import io.mainstay.kernel.group.PlantedBugs;
import io.mainstay.kernel.group.Proposal;
import io.mainstay.kernel.group.ProposalOutcome;
import io.mainstay.kernel.group.RaftGroup;
import io.mainstay.kernel.group.RaftGroupsConfig;
import io.mainstay.kernel.group.RetiredMachine;
import io.mainstay.kernel.group.StateMachine;
import io.mainstay.kernel.group.StateMigration;
import io.mainstay.kernel.group.transport.PeerLink;
import io.mainstay.kernel.host.RaftGroups;
import io.mainstay.kernel.journal.JournalConfig;
import io.mainstay.kernel.journal.SegmentedJournal;
import io.mainstay.platform.Disk;
import io.mainstay.platform.Platform;
import io.mainstay.platform.Threads;
import io.mainstay.platform.sim.SimClock;
import io.mainstay.platform.sim.SimDisk;

import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.zip.CRC32C;

/// Upgrades a format 2 directory, which has a state machine in the data groups, to the current
/// format, with an interruption at every possible point.
class DirectoryUpgradeTest {

    private static final int OLD_GROUPS = 3;
    private static final int SERVICES = 2;

    /// In format 2 the group after the last data group held the non-durable state.
    private static final int OLD_MEMORY_GROUP = OLD_GROUPS + 1;

    private static final int VALUES = 70;
    private static final JournalConfig JOURNAL = new JournalConfig(64 << 10, 0);

    private final SimClock clock = new SimClock(1_000_000);
    private final SplittableRandom random = new SplittableRandom(7);
    private final TreeMap<Integer, ValueOffsetsMachine> machines = new TreeMap<>();

    /// The content of the old groups.
    private final TreeMap<Long, Long> old = new TreeMap<>();

    /// One running node process.
    private final class Running {
        final SegmentedJournal journal;
        final RaftGroups groups;

        Running(Disk disk, RaftGroupsConfig config, StateMigration moved) throws IOException {
            machines.clear();
            Platform platform = new Platform(clock, random.split(), disk, new NoThreads());
            journal = SegmentedJournal.open(JOURNAL, platform);
            groups =
                    RaftGroups.open(
                            config,
                            platform,
                            journal,
                            group ->
                                    List.of(
                                            moved != StateMigration.NONE
                                                            && group.kind() == GroupKind.DATA
                                                    ? new RetiredMachine(MachineId.PROBE)
                                                    : machines.computeIfAbsent(
                                                            group.id(),
                                                            id -> new ValueOffsetsMachine())),
                            moved,
                            PeerLink.NONE);
            for (int i = 0; i < 1_000 && !leadsAll(); i++) {
                clock.advance(Duration.ofMillis(10));
                turn();
            }
            if (!leadsAll()) {
                throw new IllegalStateException("the groups were not led");
            }
        }

        private boolean leadsAll() {
            return groups.hosted().stream()
                    .allMatch(group -> group.status().role() == RaftGroup.Role.LEADER);
        }

        void turn() {
            groups.scheduler.drive();
            groups.scheduler.syncJournal();
            groups.scheduler.applyIteration();
        }

        long propose(int group, long value) {
            CompletableFuture<ProposalOutcome> told = new CompletableFuture<>();
            Proposal proposal = new Proposal(Durability.QUORUM_FSYNC, told::complete);
            proposal.add(MachineId.PROBE, 1, ByteBuffer.allocate(8).putLong(0, value));
            groups.group(group).propose(proposal);
            while (!told.isDone()) {
                turn();
            }
            return ((ProposalOutcome.Applied) told.join()).offset();
        }
    }

    private static final class NoThreads implements Threads {
        @Override
        public Handle start(String name, Runnable body) {
            throw new UnsupportedOperationException(name);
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

    /// Creates a directory with values both in snapshots and in the logs after them.
    private SimDisk oldDirectory() throws IOException {
        SimDisk disk = new SimDisk(64 << 20);
        fill(disk, 1_000, 0, VALUES / 2);
        fill(disk, Long.MAX_VALUE, VALUES / 2, VALUES);
        String known = new String(disk.content("identity"), StandardCharsets.UTF_8);
        disk.replace("identity", formatTwo(known));
        return disk;
    }

    private void fill(SimDisk disk, long snapshotLogBytes, long from, long to) throws IOException {
        RaftGroupsConfig config =
                new RaftGroupsConfig(
                        1, OLD_MEMORY_GROUP, snapshotLogBytes, Duration.ofHours(1), 1 << 20);
        Running node = new Running(disk, config, StateMigration.NONE);
        for (long value = from; value < to; value++) {
            int group = 1 + (int) (value % OLD_MEMORY_GROUP);
            long offset = node.propose(group, value);
            if (group != OLD_MEMORY_GROUP) {
                old.put(value, offset);
            }
        }
        assertThat(node.groups.group(1).status().snapshotOffset()).isPositive();
        disk.killProcess();
    }

    private static byte[] formatTwo(String known) {
        List<String> lines = new ArrayList<>(known.lines().toList());
        lines.set(0, "format=2");
        lines.replaceAll(
                line -> line.startsWith("groups.data=") ? "groups.data=" + OLD_GROUPS : line);
        lines.removeIf(line -> line.startsWith("groups.services=") || line.startsWith("crc32c="));
        String fields = String.join("\n", lines) + "\n";
        CRC32C crc = new CRC32C();
        crc.update(fields.getBytes(StandardCharsets.UTF_8));
        return (fields + "crc32c=%08x\n".formatted(crc.getValue()))
                .getBytes(StandardCharsets.UTF_8);
    }

    /// Migrates odd and even values to separate groups.
    private static final class ByParity implements StateMigration {
        private final List<ValueOffsetsMachine> former = new ArrayList<>();

        @Override
        public List<StateMachine<?, ?>> sources(GroupInfo group) {
            if (group.kind() != GroupKind.DATA) {
                return List.of();
            }
            former.add(new ValueOffsetsMachine());
            return List.of(former.getLast());
        }

        @Override
        public List<StateMachine<?, ?>> targets(GroupInfo group) {
            ValueOffsetsMachine values = new ValueOffsetsMachine();
            for (ValueOffsetsMachine one : former) {
                one.offsets.forEach(
                        (value, offset) -> {
                            if (GroupKind.SERVICES.id(1 + (int) (value % SERVICES)) == group.id()) {
                                values.offsets.put(value, offset);
                            }
                        });
            }
            return List.of(values);
        }
    }

    private Running open(Disk disk) throws IOException {
        return new Running(
                disk,
                new RaftGroupsConfig(
                        1, OLD_GROUPS, SERVICES, true, 1_000, Duration.ofHours(1), 1 << 20),
                new ByParity());
    }

    private void check(SimDisk disk) throws IOException {
        Running node = open(disk);
        checkValues(0);
        assertThat(disk.list("snapshots/" + OLD_MEMORY_GROUP)).isEmpty();
        for (int number = 1; number <= SERVICES; number++) {
            long offset = node.propose(GroupKind.SERVICES.id(number), VALUES + number);
            assertThat(offset)
                    .isGreaterThan(old.values().stream().max(Long::compare).orElseThrow());
        }
        node.propose(GroupKind.DATA.id(2), 1);
        node.propose(GroupKind.SCRATCH.id(1), 1);
        disk.killProcess();
        open(disk);
        checkValues(SERVICES);
    }

    private void checkValues(int added) {
        TreeMap<Long, Long> found = new TreeMap<>();
        for (int number = 1; number <= SERVICES; number++) {
            found.putAll(machines.get(GroupKind.SERVICES.id(number)).offsets);
        }
        assertThat(found.headMap((long) VALUES)).isEqualTo(old);
        assertThat(found).hasSize(old.size() + added);
    }

    @Test
    void interruptedUpgradeStartsOver() throws IOException {
        SimDisk made = oldDirectory();
        int stops = 0;
        for (boolean powerCut : new boolean[] {false, true}) {
            int changes = 0;
            while (interruptUpgrade(made, changes, powerCut, PlantedBug.NONE)) {
                changes++;
            }
            stops += changes;
        }
        assertThat(stops).isGreaterThan(40);
    }

    /// Upgrades a copy, stops after the given number of disk changes, and checks the state after
    /// the next start.
    ///
    /// @return false if the upgrade finished before that
    private boolean interruptUpgrade(SimDisk made, int changes, boolean powerCut, PlantedBug plant)
            throws IOException {
        SimDisk disk = made.copy();
        StoppingDisk stopping = new StoppingDisk(disk, changes);
        try {
            open(plant.disk(stopping));
        } catch (IOException | RuntimeException e) {
            assertThat(stopping.isStopped()).as("%s", e).isTrue();
        }
        if (powerCut) {
            disk.powerCut(random.split());
        } else {
            disk.killProcess();
        }
        check(disk);
        return stopping.isStopped();
    }

    /// Plants a bug to prove that the test above would detect it.
    @Test
    void missingSyncInUpgradeIsDetected() throws IOException {
        SimDisk made = oldDirectory();
        assertThatThrownBy(
                        () -> {
                            for (int changes = 0; changes < 200; changes++) {
                                interruptUpgrade(made, changes, true, PlantedBugs.diskThatLies());
                            }
                        })
                .isNotNull();
    }

    @Test
    void directoryOfALaterReleaseIsRejectedWithAClearMessage() throws IOException {
        SimDisk disk = oldDirectory();
        String known = new String(disk.content("identity"), StandardCharsets.UTF_8);
        disk.replace(
                "identity",
                known.replace("format=2", "format=" + (FormatLevel.NEWEST + 1))
                        .getBytes(StandardCharsets.UTF_8));
        assertThatThrownBy(() -> open(disk))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("a later release of Mainstay wrote this data directory");
    }
}
