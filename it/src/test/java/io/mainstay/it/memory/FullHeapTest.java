package io.mainstay.it.memory;

import static io.mainstay.it.memory.FullStores.TIMEOUT;
import static io.mainstay.it.memory.FullStores.bytes;
import static io.mainstay.it.memory.FullStores.hasProblem;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mainstay.common.memory.StoreKind;
import io.mainstay.it.cluster.TestCluster;
import io.mainstay.platform.sim.LongTest;
import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.JavaProcess;
import io.mainstay.testkit.NodeProcess;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

/// Fills one store after the other on small heaps, with the default limits.
@LongTest
class FullHeapTest {

    @TempDir Path home;
    private final FullStores stores = new FullStores();

    @ParameterizedTest
    @CsvSource({"256, Serial, KEYS", "256, G1, INSTANCES", "512, Serial, ZNODES", "512, G1, MQTT"})
    void aNodeWithFullStoresServesQueuesAndRestarts(int heapMib, String collector, StoreKind first)
            throws Exception {
        List<StoreKind> order = new ArrayList<>(FullStores.KINDS);
        Collections.rotate(order, -order.indexOf(first));
        try (NodeProcess node =
                NodeProcess.start(
                        JavaProcess.sameJava(), FullStores.jvmFlags(heapMib, collector), home)) {
            for (StoreKind kind : order) {
                assertThat(stores.fill(kind, node)).as("the values of %s", kind).isPositive();
                stores.assertOthersWork(node);
            }
            assertFullButWorking(node);

            node.kill();
            node.restart();
            assertFullButWorking(node);
        }
    }

    private void assertFullButWorking(NodeProcess node) throws Exception {
        stores.assertReadable(node);
        stores.assertOthersWork(node);
        long limitBytes = bytes(node, "state.limitBytes");
        assertThat(bytes(node, "state.usedBytes")).isBetween(limitBytes * 8 / 10, limitBytes);
        Conditions.await("the finding", TIMEOUT, () -> hasProblem(node, "state-near-limit"));
    }

    @Test
    void threeNodesFollowTheSmallestHeapEvenWhileItsNodeIsDown() throws Exception {
        AtomicInteger heapMib = new AtomicInteger(512);
        try (TestCluster<NodeProcess> cluster =
                TestCluster.processes(home, 2, () -> FullStores.jvmFlags(heapMib.get(), "G1"))) {
            heapMib.set(256);
            NodeProcess small = cluster.join();
            NodeProcess large = cluster.node(1);
            cluster.awaitBalanced();
            long limitBytes = bytes(small, "state.limitBytes");

            small.kill();
            large.kill();
            large.restart();
            Conditions.await(
                    "the small node's limit",
                    TIMEOUT,
                    () -> bytes(large, "state.limitBytes") == limitBytes);
            for (StoreKind kind : FullStores.KINDS) {
                stores.fill(kind, large);
                stores.assertOthersWork(cluster.node(2));
            }

            small.restart();
            cluster.awaitBalanced();
            for (NodeProcess node : cluster.nodes()) {
                assertFullButWorking(node);
            }

            heapMib.set(128);
            assertThatThrownBy(cluster::join)
                    .hasMessageContaining("too small for the cluster's stored state");
        }
    }

    @Test
    void aFullReplicaInstallsASnapshotOfDifferentState() throws Exception {
        try (TestCluster<NodeProcess> cluster =
                TestCluster.processes(home, 3, () -> FullStores.jvmFlags(512, "G1"))) {
            cluster.awaitBalanced();
            NodeProcess lagging = cluster.node(3);
            stores.fill(StoreKind.ZNODES, cluster.node(1));
            stores.fill(StoreKind.DOCUMENTS, cluster.node(1));
            stores.assertReadable(lagging);

            long endOffset = FullStores.groupField(lagging, "services 1", "endOffset");
            lagging.kill();
            for (int round = 0; round < 2; round++) {
                stores.deleteAll(StoreKind.ZNODES, cluster.node(1));
                stores.fill(StoreKind.ZNODES, cluster.node(1));
            }
            for (NodeProcess node : cluster.running()) {
                Conditions.await(
                        "a truncated log",
                        TIMEOUT,
                        () ->
                                FullStores.groupField(node, "services 1", "logStartOffset")
                                        > endOffset);
            }
            lagging.restart();
            cluster.awaitBalanced();

            assertFullButWorking(lagging);
        }
    }
}
