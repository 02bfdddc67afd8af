package io.mainstay.it.memory;

import static io.mainstay.it.memory.FullStores.bytes;
import static io.mainstay.it.memory.FullStores.groupField;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.common.memory.StoreKind;
import io.mainstay.it.cluster.TestCluster;
import io.mainstay.it.etcd.EtcdJsonClient;
import io.mainstay.platform.sim.LongTest;
import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.JavaProcess;
import io.mainstay.testkit.NodeProcess;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// Fills nodes that have `MAINSTAY_MEMORY=2GiB` with values of 1,000 bytes.
@LongTest
@Tag("memory-large")
class LargeNodeMemoryTest {

    private static final long MEMORY_BYTES = 2L << 30;

    /// Those of the launcher, as in `LauncherTest`.
    private static final List<String> FLAGS =
            List.of(
                    "-Xmx1447m",
                    "-XX:MaxDirectMemorySize=289m",
                    "-XX:-UseSerialGC",
                    "-XX:+UseG1GC",
                    "-XX:TieredStopAtLevel=4",
                    "-XX:+ExitOnOutOfMemoryError");

    private static final int VALUE_BYTES = 1_000;

    /// The max of an etcd transaction.
    private static final int BATCH = 128;

    private static final Duration TIMEOUT = Duration.ofMinutes(3);

    @TempDir Path home;
    private int batches;
    private int round;

    private String value(int number) {
        return StoreSamples.text(number, VALUE_BYTES - 1) + round % 10;
    }

    private boolean put(StoreClient client, NodeProcess node, int batch) throws Exception {
        Map<String, String> values = new LinkedHashMap<>();
        for (int number = batch * BATCH; number < (batch + 1) * BATCH; number++) {
            values.put("v" + number, value(number));
        }
        return BulkWriter.put(client, node.httpUrl(), values, round == 0);
    }

    private void fill(StoreKind kind, NodeProcess node) throws Exception {
        try (StoreClient client = StoreClient.open(kind, node)) {
            while (put(client, node, batches)) {
                batches++;
            }
        }
        long usedBytes = bytes(node, "stores." + kind.externalName() + ".usedBytes");
        System.out.printf("%s: %d MiB in %d values%n", kind, usedBytes >> 20, batches * BATCH);
        assertThat(usedBytes).isGreaterThan(MEMORY_BYTES * 2 / 5);
        assertThat(bytes(node, "roomBytes")).isLessThan(1 << 20);
    }

    /// Deletes a few values first, since a full store may reject even a write of the same size.
    private void makeRoom(StoreKind kind, NodeProcess node) throws Exception {
        try (StoreClient client = StoreClient.open(kind, node)) {
            batches -= 8;
            for (int i = 0; i < 8 * BATCH; i++) {
                client.delete("v" + (batches * BATCH + i));
            }
        }
    }

    private void overwrite(StoreKind kind, NodeProcess node) throws Exception {
        round++;
        try (StoreClient client = StoreClient.open(kind, node)) {
            for (int batch = 0; batch < batches; batch++) {
                assertThat(put(client, node, batch)).as("batch %d", batch).isTrue();
            }
        }
    }

    private void assertCurrent(StoreKind kind, NodeProcess node) throws Exception {
        try (StoreClient client = StoreClient.open(kind, node)) {
            for (int number = batches * BATCH - 1; number >= 0; number -= 997) {
                assertThat(client.contains("v" + number, value(number))).as("v%d", number).isTrue();
            }
        }
        assertResidentWithinLimit(node);
    }

    private static void assertResidentWithinLimit(NodeProcess node) throws IOException {
        long peakKib =
                Files.readAllLines(Path.of("/proc/" + node.process().pid(), "status")).stream()
                        .filter(line -> line.startsWith("VmHWM:"))
                        .mapToLong(line -> Long.parseLong(line.replaceAll("\\D", "")))
                        .findFirst()
                        .orElseThrow();
        System.out.printf("Resident peak: %d MiB%n", peakKib >> 10);
        assertThat(peakKib << 10).isLessThan(MEMORY_BYTES);
    }

    @ParameterizedTest
    @EnumSource(names = {"KV", "DOCUMENTS"})
    void oneStoreFillsFortyPercentAndRestarts(StoreKind kind) throws Exception {
        try (NodeProcess node =
                NodeProcess.start(JavaProcess.sameJava(), FLAGS, home, EtcdJsonClient.ENABLED)) {
            fill(kind, node);
            assertCurrent(kind, node);

            node.kill();
            node.restart();
            assertCurrent(kind, node);
        }
    }

    /// A node serves without the keyspace, but does not start without the group of the znodes.
    @ParameterizedTest
    @CsvSource({"KEYS, keyspace", "ZNODES, services 1"})
    void aFullReplicaIsOverwrittenRestartsAndCatchesUp(StoreKind kind, String group)
            throws Exception {
        try (TestCluster<NodeProcess> cluster = TestCluster.processes(home, 3, () -> FLAGS)) {
            cluster.awaitBalanced();
            NodeProcess writer = cluster.node(1);
            NodeProcess lagging = cluster.node(3);
            fill(kind, writer);
            makeRoom(kind, writer);
            assertCurrent(kind, lagging);

            long endOffset = groupField(lagging, group, "endOffset");
            lagging.kill();
            for (NodeProcess node : cluster.running()) {
                Conditions.await(
                        "a new leader",
                        TIMEOUT,
                        () -> List.of(1L, 2L).contains(groupField(node, group, "leader")));
            }
            while (groupField(writer, group, "logStartOffset") <= endOffset
                    || groupField(cluster.node(2), group, "logStartOffset") <= endOffset) {
                assertThat(round).isLessThan(6);
                overwrite(kind, writer);
            }
            lagging.restart();
            Conditions.await(
                    "the catch-up",
                    TIMEOUT,
                    () ->
                            groupField(lagging, group, "appliedOffset")
                                    >= groupField(writer, group, "appliedOffset"));
            cluster.awaitBalanced();

            assertThat(lagging.process().log()).contains("Restarting the node within its process");
            for (NodeProcess node : cluster.nodes()) {
                assertCurrent(kind, node);
            }
        }
    }
}
