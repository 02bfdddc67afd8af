package io.mainstay.kernel.group.sealing;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.kernel.group.PayloadMachine;
import io.mainstay.kernel.group.SteppedNode;
import io.mainstay.kernel.group.segment.SealedSegment;
import io.mainstay.kernel.group.segment.SegmentDirectory;
import io.mainstay.kernel.group.segment.SegmentExport;
import io.mainstay.kernel.group.segment.SegmentIndex;
import io.mainstay.kernel.group.segment.SegmentStore;
import io.mainstay.kernel.group.segment.SegmentStores;
import io.mainstay.kernel.journal.JournalConfig;
import io.mainstay.platform.sim.SimDisk;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.SplittableRandom;
import java.util.stream.IntStream;

/// Tests sealed segments that are hard links to journal segments, on a sole voter in virtual time.
class LinkedSegmentsTest {
    private static final int SEGMENT_BYTES = 64 << 10;
    private static final int PAYLOAD_BYTES = 4_000;
    private static final int FIXED_OVERHEAD_BYTES = 5 << 18;
    private static final long QUEUE_KEY = 1;

    private final SplittableRandom random = new SplittableRandom(1);
    private final SimDisk disk = new SimDisk(64 << 20);
    private final SteppedNode node =
            new SteppedNode(disk, new JournalConfig(SEGMENT_BYTES, 1 << 20), 1)
                    .snapshotEvery(SEGMENT_BYTES);

    LinkedSegmentsTest() throws IOException {}

    @Test
    void retainedPayloadsAreWrittenOnceAndFreedWithoutACopy() throws IOException {
        fill(0, 600, 0);
        assertThat(copiedBytes()).isLessThan(stats().sealedBytes() / 10);
        assertIntactAndBounded();

        node.powerCut(1);
        for (int i = 0; i < 600; i++) {
            remove(1, i);
            remove(2, i);
            step(Duration.ofSeconds(1));
        }
        node.advance(Duration.ofSeconds(20));
        assertThat(stats().rewrittenBytes()).isZero();
        assertThat(stats().bytes()).isZero();
        assertThat(node.groups.segments().stores().links().linkCount()).isZero();
        assertThat(disk.list("segments/1")).containsExactly("manifest");
    }

    @Test
    void diskWithoutHardLinksGetsCopies() {
        disk.setSupportsLinks(false);
        fill(0, 200, 0);
        assertThat(copiedBytes()).isPositive().isEqualTo(stats().bytes());
    }

    @Test
    void payloadsAmongShortLivedOnesAreCopied() {
        fill(0, 200, 8_000);
        assertThat(copiedBytes()).isPositive().isEqualTo(stats().bytes());
    }

    @Test
    void filesWithSomeGarbageAreLinkedOnlyWhileThatCausesNoCompaction() {
        fill(0, 1_200, 1_500);
        assertThat(copiedBytes()).isBetween(stats().bytes() / 10, stats().bytes() * 7 / 10);
        assertThat(stats().rewrittenBytes()).isZero();
        assertIntactAndBounded();
    }

    @Test
    void spaceOfOneGroupIsFreedAlthoughAnotherSharesItsFiles() throws IOException {
        fill(0, 800, 0);
        IntStream.range(0, 800).forEach(i -> remove(1, i));
        node.settle();
        node.kill();
        node.advance(Duration.ofSeconds(40));
        assertThat(stats().rewrittenBytes()).isPositive();
        assertIntactAndBounded();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void eachStorageClassIsFreedWithoutAnyFreeSpace(int storageClass) {
        int[] bytes = {8_000, 800};
        for (int i = 0; i < 500; i++) {
            put(1, keyOf(i), bytes[0]);
            put(1, keyOf(i) + 1, bytes[1]);
            step(Duration.ofMillis(50));
        }
        node.advance(Duration.ofSeconds(2));
        assertThat(copiedBytes()).isLessThan(stats().bytes() / 2);
        for (int i = 0; i < 500; i++) {
            node.proposeToPayloadMachine(1, PayloadMachine.remove(keyOf(i) + storageClass));
        }
        node.settle();
        long before = stats().bytes();
        disk.setUsedByOthers(disk.usableBytes());
        node.advance(Duration.ofSeconds(20));
        assertThat(before - stats().bytes()).isGreaterThan(400L * bytes[storageClass]);
        assertThat(unreadable()).isZero();
    }

    @Test
    void smallShareOfOneGroupIsFreedOnALowDisk() {
        for (int i = 0; i < 800; i++) {
            put(1, keyOf(i), 8_000);
            put(2, keyOf(i), 800);
            step(Duration.ofMillis(50));
        }
        IntStream.range(0, 800).forEach(i -> remove(2, i));
        node.advance(Duration.ofSeconds(20));
        disk.setUsedByOthers(disk.usableBytes() - (1 << 19));
        node.journal.checkFreeSpace();
        assertThat(node.journal.isFull()).isTrue();
        node.advance(Duration.ofSeconds(30));
        assertThat(node.journal.isFull()).isFalse();
        assertThat(unreadable()).isZero();
    }

    @Test
    void directoryCopiedWithoutItsLinksShrinksAgain() throws IOException {
        fill(0, 400, 0);
        for (String name : disk.list("segments/1")) {
            byte[] bytes = disk.content("segments/1/" + name);
            disk.delete("segments/1/" + name);
            disk.replace("segments/1/" + name, bytes);
        }
        node.kill();
        node.advance(Duration.ofSeconds(30));
        assertThat(stats().rewrittenBytes()).isPositive();
        assertIntactAndBounded();
    }

    @Test
    void sharedFilesAreCompactedWithoutAnyFreeSpace() {
        fill(0, 600, 0);
        IntStream.range(0, 600).forEach(i -> remove(1, i));
        node.settle();
        disk.setUsedByOthers(disk.usableBytes());
        node.advance(Duration.ofSeconds(6));
        // Also the space of the segments that were copied.
        disk.setUsedByOthers(0);
        disk.setUsedByOthers(disk.usableBytes());
        node.journal.checkFreeSpace();
        long garbage = stats().garbageBytes();
        node.advance(Duration.ofSeconds(30));
        assertThat(stats().garbageBytes()).isLessThan(garbage / 2);
        assertThat(stats().cleaningErrors()).isEmpty();
        assertThat(unreadable()).isZero();
    }

    @Test
    void sparseSegmentsAreCompacted() {
        fill(0, 600, 0);
        for (int i = 0; i < 600; i++) {
            if (i % 4 != 0) {
                remove(1, i);
                remove(2, i);
            }
        }
        node.advance(Duration.ofSeconds(60));
        assertIntactAndBounded();
    }

    @Test
    void linksSurvivePowerCutsWhileTheJournalReusesOtherFiles() throws IOException {
        for (int cut = 0; cut < 10; cut++) {
            fill(100 * cut, 100 * cut + 80, cut % 3 == 2 ? 8_000 : 0);
            for (int i = 80; i < 100; i++) {
                put(1, keyOf(100 * cut + i), PAYLOAD_BYTES);
                for (int steps = random.nextInt(12); steps > 0; steps--) {
                    node.clock.advance(Duration.ofMillis(20));
                    node.step(random);
                }
            }
            node.powerCut(cut);
            assertThat(unreadable()).isZero();
        }
        assertThat(copiedBytes()).isLessThan(stats().bytes());
    }

    @Test
    void exportHasNoLinksAndTheSamePayloads() throws IOException {
        fill(0, 200, 0);
        SegmentStore exported = export();
        assertThat(exported.segments()).noneMatch(SealedSegment::isLinked);
        assertThat(exported.sealedEnd()).isEqualTo(store().sealedEnd());
        SegmentIndex index = store().intactIndex(linkedSegment());
        for (int entry = 0; entry < linkedSegment().count(); entry++) {
            assertThat(exported.read(index.address(entry), PAYLOAD_BYTES))
                    .isNotNull()
                    .isEqualTo(store().read(index.address(entry), PAYLOAD_BYTES));
        }
        exported.segments().forEach(each -> exported.scrub(each, 0, Long.MAX_VALUE));
        assertThat(exported.corruptSegments()).isEmpty();
    }

    @Test
    void corruptPayloadIsReportedAndTheOthersStayReadable() throws IOException {
        fill(0, 200, 0);
        SealedSegment segment = linkedSegment();
        flip(
                "segments/1/" + segment.number() + ".sealed",
                store().intactIndex(segment).filePosition(1));
        node.kill();
        assertThat(unreadable()).isOne();
        assertThat(stats().corrupt())
                .singleElement()
                .asString()
                .contains(segment.number() + ".sealed");
    }

    @Test
    void anyCorruptByteOfAnIndexIsDetectedAndCostsAnExportAtMostTwoPayloads() throws IOException {
        fill(0, 100, 0);
        SealedSegment segment = linkedSegment();
        SegmentIndex index = store().intactIndex(segment);
        String name = "segments/1/" + segment.number() + ".index";
        for (int at = 0; at < disk.content(name).length; at++) {
            flip(name, at);
            assertThat(new SegmentDirectory(disk, 1).findCorruption(segment)).isPresent();
            SegmentStore exported = export();
            int lost = 0;
            for (int entry = 0; entry < segment.count(); entry++) {
                ByteBuffer expected = store().read(index.address(entry), PAYLOAD_BYTES);
                try {
                    assertThat(exported.read(index.address(entry), PAYLOAD_BYTES))
                            .isEqualTo(expected);
                } catch (IOException corrupt) {
                    lost++;
                }
            }
            assertThat(lost).as("byte %d", at).isLessThanOrEqualTo(2);
            flip(name, at);
        }
    }

    private void flip(String name, int position) throws IOException {
        byte[] bytes = disk.content(name);
        bytes[position] ^= 0x21;
        disk.replace(name, bytes);
    }

    private SegmentStore export() throws IOException {
        SimDisk target = new SimDisk(64 << 20);
        SegmentExport export =
                new SegmentExport(
                        new SegmentDirectory(disk, 1),
                        (name, position, chunk) -> target.open(name, true).write(chunk, position));
        for (SealedSegment segment : store().segments()) {
            export.write(segment);
        }
        export.writeManifest();
        return new SegmentStores(target, _ -> {}).open(1);
    }

    private SegmentStore store() throws IOException {
        return node.groups.segments().stores().open(1);
    }

    private SealedSegment linkedSegment() throws IOException {
        return store().segments().stream()
                .filter(each -> each.isLinked() && each.count() > 3)
                .findFirst()
                .orElseThrow();
    }

    /// Writes retained payloads to two groups, and between them one that replaces its predecessor.
    private void fill(int from, int to, int shortLivedBytes) {
        for (int i = from; i < to; i++) {
            put(1, keyOf(i), PAYLOAD_BYTES);
            put(2, keyOf(i), PAYLOAD_BYTES);
            if (shortLivedBytes > 0) {
                put(2, QUEUE_KEY, shortLivedBytes);
            }
            step(Duration.ofMillis(50));
        }
        node.advance(Duration.ofSeconds(2));
    }

    private static long keyOf(long index) {
        return index * PayloadMachine.STORAGE_CLASSES;
    }

    private void put(int group, long key, int bytes) {
        byte[] payload = new byte[bytes];
        random.nextBytes(payload);
        node.proposeToPayloadMachine(group, PayloadMachine.put(key, Integer.MAX_VALUE, payload));
    }

    private void remove(int group, long index) {
        node.proposeToPayloadMachine(group, PayloadMachine.remove(keyOf(index)));
    }

    private void step(Duration time) {
        node.clock.advance(time);
        for (int i = 0; i < 3; i++) {
            node.iterate();
        }
    }

    private SegmentStats stats() {
        return node.groups.segments().stats();
    }

    private long copiedBytes() {
        return node.groups.segments().stores().all().stream()
                .mapToLong(store -> store.manifest().copiedBytes())
                .sum();
    }

    private int unreadable() {
        return IntStream.of(1, 2)
                .map(
                        id ->
                                node.payloadMachines
                                        .get(id)
                                        .countUnreadable(node.groups.group(id).payloads()))
                .sum();
    }

    private void assertIntactAndBounded() {
        assertThat(unreadable()).isZero();
        long live = node.payloadMachines.stream().mapToLong(PayloadMachine::livePayloadBytes).sum();
        assertThat(disk.totalBytes() - disk.usableBytes())
                .isLessThan(live * 12 / 10 + FIXED_OVERHEAD_BYTES);
    }
}
