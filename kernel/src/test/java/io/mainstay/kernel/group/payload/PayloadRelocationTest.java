package io.mainstay.kernel.group.payload;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mainstay.kernel.group.Durability;
import io.mainstay.kernel.group.MachineId;
import io.mainstay.kernel.group.PayloadMachine;
import io.mainstay.kernel.group.Proposal;
import io.mainstay.kernel.group.ProposalOutcome;
import io.mainstay.kernel.group.ProposalOutcome.Applied;
import io.mainstay.kernel.group.RaftGroup;
import io.mainstay.kernel.group.SteppedNode;
import io.mainstay.kernel.journal.JournalConfig;
import io.mainstay.kernel.journal.JournalVerifier;
import io.mainstay.platform.sim.SimDisk;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;

/// Tests that long-lived payloads do not retain the journal, and survive their relocation.
class PayloadRelocationTest {

    private static final int GROUP = 1;
    private static final int SEGMENT_BYTES = 64 << 10;
    private static final int DISK_BYTES = 64 << 20;

    /// Payloads may retain 80 KB of the journal, beyond three times their size.
    private static final int SNAPSHOT_BYTES = 20_000;

    /// 80 KB plus one or two logs of 20 KB, in segments of 64 KiB, plus one relocation in progress.
    private static final int MAX_SEGMENTS = 6;

    private static final int EVERYTHING = Integer.MAX_VALUE;

    private final SplittableRandom random = new SplittableRandom(1);
    private final SimDisk disk = new SimDisk(DISK_BYTES);
    private SteppedNode node;
    private long next = 1_000;

    @BeforeEach
    void open() throws IOException {
        node =
                new SteppedNode(disk, new JournalConfig(SEGMENT_BYTES, 1 << 20), 1)
                        .snapshotEvery(SNAPSHOT_BYTES);
    }

    private byte[] payload(int bytes) {
        byte[] payload = new byte[bytes];
        random.nextBytes(payload);
        return payload;
    }

    private CompletableFuture<ProposalOutcome> put(long number, int bytes) {
        return node.proposeToPayloadMachine(
                GROUP, PayloadMachine.put(number, EVERYTHING, payload(bytes)));
    }

    /// Writes and releases short-lived payloads, in the same group and in another one.
    private void writeTransientPayloads(int kibibytes) {
        for (int i = 0; i < kibibytes; i++) {
            int group = 1 + i % 2;
            node.proposeToPayloadMachine(group, PayloadMachine.put(next, EVERYTHING, payload(900)));
            node.proposeToPayloadMachine(group, PayloadMachine.remove(next++));
            node.clock.advance(Duration.ofMillis(20));
            node.iterate();
        }
        node.settle();
    }

    private int segments() {
        return node.journal.stats().segments();
    }

    private void check() {
        node.payloadMachines
                .get(GROUP)
                .check(node.groups.group(GROUP).payloads(), "group " + GROUP);
    }

    @Test
    void oneOldPayloadDoesNotRetainTheJournal() throws IOException {
        put(1, 3_000);
        for (int i = 0; i < 5; i++) {
            writeTransientPayloads(500);
            assertThat(segments()).isLessThanOrEqualTo(MAX_SEGMENTS);
            check();
        }
        assertThat(node.groups.relocatedBytes()).isPositive();
        node.kill();
        assertThat(node.payloadMachines.get(GROUP).has(1)).isTrue();
        check();
        writeTransientPayloads(500);
        node.powerCut(5);
        check();
        assertThat(segments()).isLessThanOrEqualTo(MAX_SEGMENTS);
        node.close();
        assertThat(JournalVerifier.verify(disk).corruptions()).isEmpty();
    }

    @Test
    void manyOldPayloadsHaveBoundedRetentionAndCopying() {
        for (int i = 0; i < 400; i++) {
            put(i, 1 + i % 20);
            writeTransientPayloads(2);
        }
        writeTransientPayloads(1_500);
        check();
        assertThat(segments()).isLessThanOrEqualTo(MAX_SEGMENTS + 2);
        long end = node.journal.end();
        long moved = node.groups.relocatedBytes();
        for (int i = 0; i < 50; i++) {
            node.clock.advance(Duration.ofMillis(200));
            node.iterate();
        }
        assertThat(node.groups.relocatedBytes() - moved).isLessThan(100_000);
        assertThat(node.journal.end() - end).isLessThan(100_000);
    }

    @Test
    void aBacklogThatIsConsumedInOrderIsNotCopied() {
        for (int i = 0; i < 600; i++) {
            put(i, 1_000);
            node.iterate();
        }
        node.settle();
        for (int i = 0; i < 600; i++) {
            node.proposeToPayloadMachine(GROUP, PayloadMachine.remove(i));
            put(1_000 + i, 1_000);
            node.clock.advance(Duration.ofMillis(20));
            node.iterate();
        }
        node.settle();
        check();
        assertThat(node.groups.relocatedBytes()).isZero();
    }

    @Test
    void payloadReleasedAfterRelocationRetainsNothing() {
        for (int i = 0; i < 50; i++) {
            put(i, 4_000);
            writeTransientPayloads(5);
        }
        writeTransientPayloads(700);
        assertThat(segments()).isGreaterThan(MAX_SEGMENTS);
        for (int i = 0; i < 50; i++) {
            node.proposeToPayloadMachine(GROUP, PayloadMachine.remove(i));
        }
        writeTransientPayloads(500);
        assertThat(segments()).isLessThanOrEqualTo(MAX_SEGMENTS);
    }

    /// The threads run in random order, with a power cut or a crash at any moment. Every
    /// acknowledged payload survives byte for byte.
    @ParameterizedTest
    @ValueSource(longs = {1, 7, 8, 9, 10})
    void crashAtAnyMomentLosesNoPayload(long seed) throws IOException {
        SplittableRandom chance = new SplittableRandom(seed);
        List<CompletableFuture<ProposalOutcome>> told = new ArrayList<>();
        long moved = 0;
        for (int i = 0; i < 6_000; i++) {
            if (i % 300 == 0) {
                told.add(put(told.size(), 1 + chance.nextInt(3_000)));
            }
            if (i % 4 == 0) {
                int group = 1 + chance.nextInt(3);
                node.proposeToPayloadMachine(
                        group, PayloadMachine.put(next, EVERYTHING, payload(900)));
                node.proposeToPayloadMachine(group, PayloadMachine.remove(next++));
            }
            node.clock.advance(Duration.ofMillis(chance.nextInt(30)));
            node.step(chance);
            if (chance.nextInt(120) == 0) {
                moved += node.groups.relocatedBytes();
                if (chance.nextBoolean()) {
                    node.powerCut(chance.nextLong());
                } else {
                    node.kill();
                }
                check();
                for (int number = 0; number < told.size(); number++) {
                    if (told.get(number).getNow(null) instanceof Applied) {
                        assertThat(node.payloadMachines.get(GROUP).has(number)).isTrue();
                    }
                }
            }
        }
        assertThat(moved).isPositive();
    }

    @Test
    void fullDiskPausesRelocationWithoutDataLoss() throws IOException {
        for (int i = 0; i < 20; i++) {
            put(i, 3_000);
        }
        node.settle();
        // Writes that use space are rejected, and relocating mostly live payloads would use space.
        disk.setUsedByOthers(disk.usableBytes() - 15 * SEGMENT_BYTES);
        for (int i = 0; i < 2_000; i++) {
            Proposal freeing = new Proposal(Durability.QUORUM_FSYNC, outcome -> {});
            freeing.add(MachineId.QUEUES, 1, PayloadMachine.remove(next++));
            node.groups.group(2).proposeFreeing(freeing);
            node.clock.advance(Duration.ofMillis(20));
            node.iterate();
        }
        assertThat(node.journal.hasFailed()).isFalse();
        assertThat(node.role(GROUP)).isEqualTo(RaftGroup.Role.LEADER);
        check();
        disk.setUsedByOthers(0);
        node.advance(Duration.ofSeconds(61));
        writeTransientPayloads(700);
        check();
        assertThat(node.groups.relocatedBytes()).isPositive();
        assertThat(segments()).isLessThanOrEqualTo(MAX_SEGMENTS + 4);
    }

    @Test
    void corruptPayloadIsReportedAndRetainedButNeverServed() throws IOException {
        byte[] damaged = payload(2_000);
        node.proposeToPayloadMachine(GROUP, PayloadMachine.put(1, EVERYTHING, damaged));
        // Push it out of the cache of recent batches, which a new process would not have.
        writeTransientPayloads(100);
        node.kill();
        String name = flip(damaged);
        writeTransientPayloads(1_500);
        assertThat(node.role(GROUP)).isEqualTo(RaftGroup.Role.LEADER);
        assertThatThrownBy(this::check).hasMessageContaining(name).hasMessageContaining("corrupt");
        assertThat(segments()).isGreaterThan(MAX_SEGMENTS);
        // Release the payload, as a queue purge does: it retains nothing any more.
        node.proposeToPayloadMachine(GROUP, PayloadMachine.remove(1));
        node.advance(Duration.ofSeconds(31));
        writeTransientPayloads(700);
        assertThat(segments()).isLessThanOrEqualTo(MAX_SEGMENTS);
    }

    /// Flips a bit of the payload on disk, and returns the file name.
    private String flip(byte[] payload) throws IOException {
        for (String name : disk.list("journal")) {
            byte[] bytes = disk.content("journal/" + name);
            for (int at = 0; at + payload.length <= bytes.length; at++) {
                if (bytes[at] == payload[0]
                        && java.util.Arrays.equals(
                                bytes, at, at + payload.length, payload, 0, payload.length)) {
                    bytes[at + 100] ^= 4;
                    disk.replace("journal/" + name, bytes);
                    return name;
                }
            }
        }
        throw new AssertionError("the body lies nowhere");
    }
}
