package io.mainstay.kernel.group.sealing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mainstay.kernel.directory.NodeIdentity;
import io.mainstay.kernel.group.Durability;
import io.mainstay.kernel.group.MachineId;
import io.mainstay.kernel.group.PayloadMachine;
import io.mainstay.kernel.group.Proposal;
import io.mainstay.kernel.group.SteppedNode;
import io.mainstay.kernel.group.payload.JournalPayloadStore;
import io.mainstay.kernel.group.segment.SegmentBatch;
import io.mainstay.kernel.group.segment.SegmentStore;
import io.mainstay.kernel.journal.Journal;
import io.mainstay.kernel.journal.JournalConfig;
import io.mainstay.kernel.journal.SegmentedJournal;
import io.mainstay.kernel.recovery.ForceNewCluster;
import io.mainstay.platform.Platform;
import io.mainstay.platform.sim.SimDisk;

import org.junit.jupiter.api.Test;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

/// Tests a sole voter's sealed segments in virtual time. Sizes are a thousandth of the defaults.
class SealedStorageTest {
    private static final int GROUP = 1;
    private static final int SEGMENT_BYTES = 64 << 10;
    private static final int FIXED_OVERHEAD_BYTES = 1 << 20;
    private static final int WEEKLY = 0;
    private static final int DAILY = 1;
    private static final int QUEUE = 2;

    private final SplittableRandom random = new SplittableRandom(1);
    private final SimDisk disk = new SimDisk(64 << 20);
    private final SteppedNode node =
            new SteppedNode(disk, new JournalConfig(SEGMENT_BYTES, 1 << 20), 1)
                    .snapshotEvery(SEGMENT_BYTES);

    SealedStorageTest() throws IOException {
        disk.setSupportsLinks(false);
    }

    private void put(int group, int storageClass, long index, int bytes) {
        byte[] payload = new byte[bytes];
        random.nextBytes(payload);
        node.proposeToPayloadMachine(
                group,
                PayloadMachine.put(
                        index * PayloadMachine.STORAGE_CLASSES + storageClass,
                        Integer.MAX_VALUE,
                        payload));
    }

    private void remove(int group, int storageClass, long index) {
        Proposal proposal = new Proposal(Durability.QUORUM_FSYNC, _ -> {});
        proposal.add(
                MachineId.QUEUES,
                1,
                PayloadMachine.remove(index * PayloadMachine.STORAGE_CLASSES + storageClass));
        node.groups.group(group).proposeFreeing(proposal);
    }

    private void step(Duration time) {
        node.clock.advance(time);
        for (int i = 0; i < 3; i++) {
            node.iterate();
        }
    }

    private void fill(int payloads) {
        for (int i = 0; i < payloads; i++) {
            put(GROUP, WEEKLY, i, 8_000);
            step(Duration.ofMillis(50));
        }
        node.advance(Duration.ofSeconds(2));
    }

    private SegmentStats stats() {
        return node.groups.segments().stats();
    }

    private int unreadable() {
        return node.payloadMachines.get(GROUP).countUnreadable(node.groups.group(GROUP).payloads());
    }

    private void assertDiskIsBounded() {
        long live = node.payloadMachines.stream().mapToLong(PayloadMachine::livePayloadBytes).sum();
        assertThat(disk.totalBytes() - disk.usableBytes())
                .isLessThan(live * 13 / 10 + FIXED_OVERHEAD_BYTES);
    }

    @Test
    void weekOfTopicsBesideBusyQueuesIsCopiedOnceAndBoundsTheDisk() {
        int stepsPerDay = 96;
        int steps = 10 * stepsPerDay;
        for (int i = 0; i < steps; i++) {
            put(GROUP, WEEKLY, i, 8_000);
            remove(GROUP, WEEKLY, i - 7 * stepsPerDay);
            put(GROUP, DAILY, i, 8_000);
            remove(GROUP, DAILY, i - stepsPerDay);
            for (int group = 1; group <= 2; group++) {
                put(group, QUEUE, i, 12_000);
                remove(group, QUEUE, i - 2);
                step(Duration.ofDays(1).dividedBy(2 * stepsPerDay));
            }
            assertDiskIsBounded();
        }
        assertThat(unreadable()).isZero();
        assertThat(stats().sealedBytes()).isBetween(steps * 15_000L, steps * 20_000L);
        assertThat(stats().rewrittenBytes()).isZero();
    }

    @Test
    void retentionFreesSegmentsBehindAnOldMessageEvenOnAFullDisk() {
        put(GROUP, QUEUE, 0, 100);
        fill(400);
        disk.setUsedByOthers(disk.usableBytes() - 4 * SEGMENT_BYTES);
        IntStream.range(0, 400).forEach(i -> remove(GROUP, WEEKLY, i));
        node.advance(Duration.ofSeconds(10));
        assertThat(stats().files()).isOne();
        assertThat(disk.list("segments/1")).hasSize(2);
        assertThat(unreadable()).isZero();
    }

    @Test
    void retentionFreesSegmentsWithoutAnyFreeSpace() throws IOException {
        put(GROUP, QUEUE, 0, 100);
        fill(100);
        IntStream.range(0, 100).forEach(i -> remove(GROUP, WEEKLY, i));
        node.settle();
        assertThat(stats().files()).isGreaterThan(3);
        disk.setUsedByOthers(disk.usableBytes());
        node.advance(Duration.ofSeconds(10));
        assertThat(stats().files()).isOne();
        node.powerCut(1);
        assertThat(unreadable()).isZero();
    }

    @Test
    void failingDeletionIsReportedAndFinishesAfterAPowerCut() throws IOException {
        put(GROUP, QUEUE, 0, 100);
        fill(100);
        IntStream.range(0, 100).forEach(i -> remove(GROUP, WEEKLY, i));
        node.settle();
        // Another process takes all space that is freed, so the manifest lists deleted files.
        disk.setUsedByOthers(disk.totalBytes());
        node.advance(Duration.ofSeconds(20));
        assertThat(stats().cleaningErrors()).anyMatch(error -> error.contains("No space left"));

        disk.setUsedByOthers(0);
        node.powerCut(1);
        assertThat(unreadable()).isZero();
        node.advance(Duration.ofSeconds(30));
        assertThat(stats().files()).isOne();
        assertThat(stats().corrupt()).isEmpty();
        assertThat(unreadable()).isZero();
    }

    @Test
    void fileThatOutlivesItsPlaceInTheManifestIsReportedUntilItIsDeleted() {
        fill(100);
        IntStream.range(0, 100).forEach(i -> remove(GROUP, WEEKLY, i));
        node.settle();
        disk.setFailsDeletions(true);
        node.advance(Duration.ofSeconds(20));
        assertThat(stats().cleaningErrors()).anyMatch(error -> error.contains("not permitted"));
        long usableBytes = disk.usableBytes();

        disk.setFailsDeletions(false);
        node.advance(Duration.ofSeconds(60));
        assertThat(stats().cleaningErrors()).isEmpty();
        assertThat(disk.usableBytes()).isGreaterThan(usableBytes);
        assertThat(disk.list("segments/" + GROUP)).noneMatch(name -> name.endsWith(".sealed"));
    }

    @Test
    void failingCompactionIsReportedUntilItSucceedsOrIsNotNeeded() {
        fill(100);
        IntStream.range(0, 50).forEach(i -> remove(GROUP, WEEKLY, 2 * i));
        node.settle();
        disk.setUsedByOthers(disk.totalBytes());
        node.journal.checkFreeSpace();
        node.advance(Duration.ofSeconds(20));
        assertThat(stats().cleaningErrors()).hasSize(1);

        disk.setUsedByOthers(0);
        node.advance(Duration.ofSeconds(30));
        assertThat(stats().cleaningErrors()).isEmpty();
        assertThat(unreadable()).isZero();
    }

    @Test
    void segmentsAreDeletedOnlyAfterTheReleaseIsSynced() {
        fill(100);
        int files = stats().files();
        Proposal removeAll = new Proposal(Durability.LEADER_MEMORY, _ -> {});
        LongStream.range(0, 100)
                .forEach(
                        i ->
                                removeAll.add(
                                        MachineId.QUEUES,
                                        1,
                                        PayloadMachine.remove(i * PayloadMachine.STORAGE_CLASSES)));
        node.groups.group(GROUP).propose(removeAll);
        for (int i = 0; i < 200; i++) {
            node.clock.advance(Duration.ofMillis(50));
            node.groups.scheduler.drive();
            node.groups.scheduler.applyIteration();
            node.runStarted();
        }
        assertThat(node.payloadMachines.get(GROUP).livePayloadBytes()).isZero();
        assertThat(stats().files()).isPositive().isEqualTo(files);
        node.settle();
        assertThat(stats().files()).isZero();
    }

    @Test
    void sparseSegmentsAreCompacted() {
        fill(600);
        IntStream.range(0, 600).filter(i -> i % 4 != 0).forEach(i -> remove(GROUP, WEEKLY, i));
        node.advance(Duration.ofSeconds(30));
        assertDiskIsBounded();
        assertThat(stats().rewrittenBytes()).isPositive();
        assertThat(unreadable()).isZero();
    }

    @Test
    void tinySegmentsAreMerged() {
        for (int i = 0; i < 900; i++) {
            put(GROUP, WEEKLY, i, 10);
            put(2, QUEUE, 0, 30_000);
            step(Duration.ofSeconds(1));
        }
        assertThat(stats().rewrittenBytes()).isPositive();
        assertThat(stats().files()).isLessThan(70);
        assertThat(unreadable()).isZero();
    }

    @Test
    void idleDirectoryIsConvertedThroughPowerCuts() throws IOException {
        node.setSealing(false);
        fill(400);
        assertThat(disk.list("segments/1")).isEmpty();
        NodeIdentity before = NodeIdentity.read(disk);
        assertThat(before.format()).isEqualTo(3);

        node.setSealing(true);
        for (int cut = 0; cut < 8; cut++) {
            for (int i = random.nextInt(60); i > 0; i--) {
                node.clock.advance(Duration.ofMillis(20));
                node.step(random);
            }
            node.powerCut(cut);
            assertThat(unreadable()).isZero();
        }
        node.advance(Duration.ofSeconds(10));
        assertThat(node.journal.stats().segments()).isLessThanOrEqualTo(6);
        assertThat(unreadable()).isZero();
        before.write(disk);
        assertThat(NodeIdentity.read(disk).format()).isEqualTo(5);
    }

    @Test
    void conversionThatWouldFillTheDiskIsRefused() throws IOException {
        node.setSealing(false);
        fill(400);
        disk.setUsedByOthers(disk.usableBytes() - (1 << 18));
        node.kill();
        assertThatThrownBy(node.groups.segments()::requireRoomToConvert)
                .hasMessageContaining("1 MiB");

        disk.setUsedByOthers(0);
        node.groups.segments().requireRoomToConvert();
        node.setSealing(true);
        node.advance(Duration.ofSeconds(60));
        assertThat(node.journal.stats().segments()).isLessThanOrEqualTo(6);
        assertThat(unreadable()).isZero();
    }

    @Test
    void backlogThatWasNeverRelocatedIsConvertedInLittleSpace() throws IOException {
        node.setSealing(false);
        fill(600);
        disk.setUsedByOthers(disk.usableBytes() - (2 << 20));
        node.setSealing(true);
        node.kill();
        node.advance(Duration.ofSeconds(30));
        assertThat(node.journal.stats().segments()).isLessThanOrEqualTo(6);
        assertThat(unreadable()).isZero();
    }

    @Test
    void sealingOnAnIdleNodeNoticesAFullDiskAndLeavesRoomForTheJournal() throws IOException {
        node.setSealing(false);
        fill(100);
        disk.setUsedByOthers(disk.usableBytes() - SEGMENT_BYTES * 3 / 2);
        node.setSealing(true);
        node.advance(Duration.ofSeconds(1));
        assertThat(node.journal.isFull()).isTrue();
        assertThat(disk.usableBytes()).isGreaterThanOrEqualTo(SEGMENT_BYTES);
    }

    @Test
    void transferToAnIdleNodeNoticesAFullDisk() throws IOException {
        disk.setUsedByOthers(disk.usableBytes() - (5 << 18));
        int bytes = 1 << 19;
        ByteBuffer response =
                ByteBuffer.allocate(28 + bytes).putLong(bytes).putLong(0).putLong(0).putInt(bytes);
        SegmentMaintenance segments = node.groups.segments();
        assertThat(node.journal.isFull()).isFalse();
        segments.newReceiver(segments.stores().open(GROUP)).onResponse(0, response.clear(), bytes);
        assertThat(node.journal.isFull()).isTrue();
    }

    /// A job that began before a rebuild commits its segment, but cannot notify the new replica.
    @Test
    void journalIsReleasedIfAnEarlierJobHasSealedItsPayloads() throws IOException {
        node.setSealing(false);
        fill(100);
        JournalPayloadStore payloads = node.groups.engine(GROUP).group().currentPayloads();
        List<Long> addresses = new ArrayList<>();
        long end = payloads.snapshotBytes();
        node.payloadMachines
                .get(GROUP)
                .forEachPayload(0, end, (address, _) -> addresses.add(address));
        try (SegmentBatch batch = payloads.segments().newBatch()) {
            for (long address : addresses.stream().sorted().toList()) {
                batch.add(0, address, payloads.read(address, 8_000));
            }
            batch.finish();
            node.setSealing(true);
            payloads.segments().append(batch, 0, end);
        }
        node.advance(Duration.ofSeconds(10));
        assertThat(node.journal.stats().segments()).isLessThanOrEqualTo(6);
        assertThat(unreadable()).isZero();
    }

    @Test
    void startReadsNoSegmentAndTheThrottledScrubFindsCorruption() throws IOException {
        fill(200);
        byte[] bytes = disk.content("segments/1/1.sealed");
        bytes[100]++;
        disk.replace("segments/1/1.sealed", bytes);
        node.kill();
        assertThat(node.journal.stats().segments()).isLessThanOrEqualTo(6);
        assertThat(stats().corrupt()).isEmpty();

        node.groups.segments().configureScrub(100_000, Duration.ofSeconds(1));
        node.advance(Duration.ofSeconds(5));
        assertThat(stats().scrubbedBytes()).isBetween(300_000L, 600_000L);
        node.advance(Duration.ofSeconds(20));
        assertThat(stats().corrupt()).singleElement().asString().contains("segments/1/1.sealed");
        assertThat(unreadable()).isOne();

        remove(GROUP, WEEKLY, 0);
        node.advance(Duration.ofSeconds(45));
        assertThat(stats().corrupt()).isEmpty();
        assertThat(unreadable()).isZero();
    }

    @Test
    void segmentsDoNotChangeDuringABackup() throws IOException {
        fill(100);
        List<String> files = disk.list("segments/1");
        try (Closeable pin = node.groups.pinFiles()) {
            IntStream.range(0, 100).forEach(i -> remove(GROUP, WEEKLY, i));
            node.advance(Duration.ofSeconds(10));
            assertThat(disk.list("segments/1")).hasSizeGreaterThan(3).isEqualTo(files);
        }
        node.advance(Duration.ofSeconds(10));
        assertThat(stats().files()).isZero();
    }

    @Test
    void forcedNewClusterDiscardsPayloadsFetchedForALaterSnapshot() throws IOException {
        fill(2);
        SegmentStore store = node.groups.segments().stores().open(GROUP);
        try (SegmentBatch fetched = store.newBatch()) {
            fetched.add(0, 20_000, ByteBuffer.allocate(100_000));
            fetched.finish();
            store.append(fetched, 0, 200_000);
        }
        node.close();
        Platform platform = new Platform(node.clock, random, disk, null);
        try (Journal journal =
                SegmentedJournal.open(new JournalConfig(SEGMENT_BYTES, 0), platform)) {
            ForceNewCluster.run(platform, journal, 3);
        }
        node.kill();
        fill(100);
        assertThat(stats().sealedBytes()).isPositive();
        assertThat(unreadable()).isZero();
    }

    @Test
    void corruptBatchIsSealedAsCorruptAndPinsNoJournalSegment() throws IOException {
        byte[] marked = "a payload to find".repeat(100).getBytes(StandardCharsets.US_ASCII);
        node.setSealing(false);
        node.proposeToPayloadMachine(GROUP, PayloadMachine.put(QUEUE, Integer.MAX_VALUE, marked));
        fill(2);
        for (String name : disk.list("journal")) {
            byte[] bytes = disk.content("journal/" + name);
            int at = new String(bytes, StandardCharsets.ISO_8859_1).indexOf("a payload to find");
            if (at >= 0) {
                try (var file = disk.open("journal/" + name, false)) {
                    file.write(ByteBuffer.allocate(1), at + 500);
                }
            }
        }
        node.setSealing(true);
        fill(200);
        node.advance(Duration.ofSeconds(20));
        assertThat(node.journal.stats().segments()).isLessThanOrEqualTo(6);
        assertThat(stats().sealingErrors()).isEmpty();
        assertThat(stats().corrupt()).isNotEmpty();
        node.powerCut(1);
        assertThat(unreadable()).isOne();
        StringBuilder sealed = new StringBuilder();
        for (String name : disk.list("segments/1")) {
            sealed.append(
                    new String(disk.content("segments/1/" + name), StandardCharsets.ISO_8859_1));
        }
        assertThat(sealed.indexOf("a payload to find")).as("the remains are kept").isNotNegative();
        remove(GROUP, QUEUE, 0);
        node.advance(Duration.ofSeconds(70));
        assertThat(stats().corrupt()).isEmpty();
    }

    @Test
    void forcedSoleVoterDiscardsPayloadsFetchedForALaterSnapshot() throws IOException {
        fill(2);
        SegmentStore store = node.groups.segments().stores().open(GROUP);
        try (SegmentBatch fetched = store.newBatch()) {
            fetched.add(0, 20_000, ByteBuffer.allocate(100_000));
            fetched.finish();
            store.append(fetched, 0, 200_000);
        }
        node.groups.forceSoleVoter(GROUP);
        node.advance(Duration.ofSeconds(5));
        fill(100);
        node.powerCut(1);
        assertThat(stats().files()).isPositive();
        assertThat(node.payloadMachines.get(GROUP).livePayloadBytes())
                .isGreaterThanOrEqualTo(100 * 8_000);
        assertThat(unreadable()).isZero();
    }
}
