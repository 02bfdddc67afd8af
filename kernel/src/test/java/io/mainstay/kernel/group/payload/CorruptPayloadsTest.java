package io.mainstay.kernel.group.payload;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.kernel.group.PayloadMachine;
import io.mainstay.kernel.group.PayloadStore;
import io.mainstay.kernel.group.SteppedNode;
import io.mainstay.kernel.journal.JournalConfig;
import io.mainstay.kernel.journal.JournalVerifier;
import io.mainstay.kernel.journal.RecordType;
import io.mainstay.platform.sim.SimDisk;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.TreeMap;

/// Tests payloads that are corrupt on disk, both relocated and in their original batch. Startup
/// skips corrupt records that only hold payloads, serves all others, and never returns a wrong
/// byte. It still fails if the state needs a corrupt record.
class CorruptPayloadsTest {

    private static final JournalConfig JOURNAL = new JournalConfig(64 << 10, 0);
    private static final int GROUP = 1;
    private static final int PAYLOADS = 60;
    private static final int EVERYTHING = Integer.MAX_VALUE;

    private final SimDisk disk = new SimDisk(64 << 20);
    private SteppedNode intact;

    @BeforeEach
    void createNodeWithPayloadsBelowItsSnapshots() throws IOException {
        intact = new SteppedNode(disk, JOURNAL, 1).snapshotEvery(30_000);
        intact.setSealing(false);
        for (int i = 0; i < PAYLOADS; i++) {
            intact.proposeToPayloadMachine(GROUP, PayloadMachine.put(i, EVERYTHING, payload(i)));
            for (int other = 0; other < 3; other++) {
                long number = 1_000 + i * 3 + other;
                intact.proposeToPayloadMachine(
                        2, PayloadMachine.put(number, EVERYTHING, new byte[1_500]));
                intact.proposeToPayloadMachine(2, PayloadMachine.remove(number));
            }
            intact.clock.advance(Duration.ofMillis(50));
            intact.iterate();
        }
        intact.settle();
        relocate();
        intact.close();
    }

    /// Copies the first payloads to a block at the journal's end, as earlier releases did.
    private void relocate() throws IOException {
        JournalPayloadStore payloads = intact.groups.engine(GROUP).group().currentPayloads();
        TreeMap<Long, Integer> live = new TreeMap<>();
        intact.payloadMachines.get(GROUP).forEachPayload(0, payloads.snapshotBytes(), live::put);
        long last = List.copyOf(live.keySet()).get(PAYLOADS / 3);
        long end = last + live.get(last);
        PayloadBlock.Builder block = new PayloadBlock.Builder();
        for (var each : live.headMap(end).entrySet()) {
            block.add(each.getKey(), payloads.read(each.getKey(), each.getValue()));
        }
        intact.journal.append(RecordType.BODIES, GROUP, 0, end, 0, block.encode(0), false);
        intact.journal.flush();
    }

    @Test
    void relocatedPayloadsAreSealed() throws IOException {
        SteppedNode node = start(disk.copy()).snapshotEvery(30_000);
        assertThat(node.groups.engine(GROUP).group().currentPayloads().blockBytes()).isPositive();
        for (int i = 0; i < 200; i++) {
            node.proposeToPayloadMachine(2, PayloadMachine.put(9_000, EVERYTHING, new byte[3_000]));
            node.advance(Duration.ofMillis(100));
        }
        assertThat(node.groups.engine(GROUP).group().currentPayloads().blockBytes()).isZero();
        node.powerCut(1);
        node.payloadMachines.get(GROUP).check(node.groups.group(GROUP).payloads(), "after sealing");
    }

    /// Returns a payload that can be located on disk by its text.
    private static byte[] payload(int number) {
        byte[] body = new byte[700];
        new SplittableRandom(number).nextBytes(body);
        byte[] text = text(number).getBytes(StandardCharsets.ISO_8859_1);
        System.arraycopy(text, 0, body, 300, text.length);
        return body;
    }

    private static String text(int number) {
        return "<body " + number + ">";
    }

    private static SteppedNode start(SimDisk corrupt) throws IOException {
        return new SteppedNode(corrupt, JOURNAL, 9);
    }

    private void assertServes(SteppedNode node, int unreadable, String what) {
        for (int group = 0; group < 4; group++) {
            assertThat(node.payloadMachines.get(group).digest())
                    .as("state of group %d, %s", group, what)
                    .isEqualTo(intact.payloadMachines.get(group).digest());
        }
        assertThat(
                        node.payloadMachines
                                .get(GROUP)
                                .countUnreadable(node.groups.group(GROUP).payloads()))
                .as("unreadable, %s", what)
                .isEqualTo(unreadable);
    }

    @Test
    void corruptPayloadLosesOnlyThePayloadsOfItsRecord() throws IOException {
        int started = 0;
        for (int number = 0; number < PAYLOADS; number++) {
            SimDisk corrupt = disk.copy();
            int copies = 0;
            for (String name : corrupt.list("journal")) {
                byte[] bytes = corrupt.content("journal/" + name);
                String searched = new String(bytes, StandardCharsets.ISO_8859_1);
                for (int at = searched.indexOf(text(number));
                        at >= 0;
                        at = searched.indexOf(text(number), at + 1)) {
                    bytes[at] ^= 1;
                    copies++;
                }
                corrupt.replace("journal/" + name, bytes);
            }
            assertThat(copies).as("copies of body %d", number).isPositive();
            SteppedNode node;
            try {
                node = start(corrupt);
            } catch (IOException stateNeedsIt) {
                assertThat(stateNeedsIt).hasMessageContaining("is corrupt at byte");
                continue;
            }
            started++;
            PayloadMachine shelf = node.payloadMachines.get(GROUP);
            PayloadStore bodies = node.groups.group(GROUP).payloads();
            int unreadable = shelf.countUnreadable(bodies);
            // Relocated payloads share a record.
            assertThat(unreadable).as("with body %d", number).isPositive();
            assertServes(node, unreadable, "body " + number);
            assertKeepsWorking(node, unreadable);
        }
        assertThat(started).isGreaterThan(PAYLOADS / 2);
    }

    /// Checks that the corruption persists across a restart, and disappears once its payloads are
    /// released.
    private void assertKeepsWorking(SteppedNode node, int unreadable) throws IOException {
        node.proposeToPayloadMachine(GROUP, PayloadMachine.put(5_000, EVERYTHING, new byte[100]));
        node.settle();
        node.kill();
        assertThat(node.payloadMachines.get(GROUP).has(5_000)).isTrue();
        assertThat(
                        node.payloadMachines
                                .get(GROUP)
                                .countUnreadable(node.groups.group(GROUP).payloads()))
                .isEqualTo(unreadable);
        for (int number = 0; number < PAYLOADS; number++) {
            node.proposeToPayloadMachine(GROUP, PayloadMachine.remove(number));
        }
        node.settle();
        node.kill();
        assertThat(
                        node.payloadMachines
                                .get(GROUP)
                                .countUnreadable(node.groups.group(GROUP).payloads()))
                .isZero();
        node.close();
    }

    @Test
    void corruptionNeverYieldsWrongBytes() throws IOException {
        SplittableRandom random = new SplittableRandom(2);
        int refused = 0;
        int passedOver = 0;
        for (String name : disk.list("journal")) {
            byte[] whole = disk.content("journal/" + name);
            for (int i = 0; i < 30 && whole.length > 0; i++) {
                SimDisk corrupt = disk.copy();
                byte[] bytes = whole.clone();
                int at = random.nextInt(bytes.length);
                int to = Math.min(bytes.length, at + 1 + random.nextInt(i % 3 == 0 ? 600 : 2));
                for (int place = at; place < to; place++) {
                    bytes[place] = (byte) (i % 2 == 0 ? 0 : random.nextInt());
                }
                if (Arrays.equals(bytes, whole)) {
                    continue;
                }
                corrupt.replace("journal/" + name, bytes);
                JournalVerifier.verify(corrupt);
                SteppedNode node;
                try {
                    node = start(corrupt);
                } catch (IOException told) {
                    refused++;
                    continue;
                }
                int unreadable =
                        node.payloadMachines
                                .get(GROUP)
                                .countUnreadable(node.groups.group(GROUP).payloads());
                passedOver += unreadable > 0 ? 1 : 0;
                assertServes(node, unreadable, name + " from " + at + " to " + to);
            }
        }
        assertThat(refused).isPositive();
        assertThat(passedOver).isPositive();
    }
}
