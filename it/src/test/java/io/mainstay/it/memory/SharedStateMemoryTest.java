package io.mainstay.it.memory;

import static io.mainstay.it.memory.FullStores.TIMEOUT;
import static io.mainstay.it.memory.FullStores.bytes;
import static io.mainstay.it.memory.FullStores.hasProblem;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.common.memory.StoreKind;
import io.mainstay.it.EmbeddedNode;
import io.mainstay.it.InProcessCli;
import io.mainstay.platform.sim.LongTest;
import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.TestHttp;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.Map;

/// The stores share `memory.state-bytes`. [FullHeapTest] does the same with real heaps.
class SharedStateMemoryTest {

    private static final long STATE_BYTES = 6 << 20;
    private static final String SETTING = "memory.state-bytes=" + STATE_BYTES;

    @TempDir Path home;
    private final FullStores stores = new FullStores();

    private static long namespaceBytes(EmbeddedNode node, StoreKind kind) throws Exception {
        String series =
                "mainstay_memory_namespace_used_bytes{mainstay_namespace=\"default\",store=\"%s\"} "
                        .formatted(kind.externalName());
        return TestHttp.get(node.httpUrl() + "/metrics")
                .body()
                .lines()
                .filter(line -> line.startsWith(series))
                .mapToLong(line -> (long) Double.parseDouble(line.substring(series.length())))
                .sum();
    }

    @Test
    void eachFullStoreRejectsOnlyItsOwnWrites() throws Exception {
        try (EmbeddedNode node = EmbeddedNode.start(home, SETTING, "documents.history-bytes=1")) {
            // Removed instances stay in the delta for minutes, so they come last.
            for (StoreKind kind :
                    new StoreKind[] {
                        StoreKind.KEYS,
                        StoreKind.ZNODES,
                        StoreKind.DOCUMENTS,
                        StoreKind.MQTT,
                        StoreKind.INSTANCES
                    }) {
                String used = "stores." + kind.externalName() + ".usedBytes";
                stores.fill(kind, node);
                assertThat(bytes(node, used))
                        .as("%s", kind)
                        .isBetween(STATE_BYTES * 8 / 10, STATE_BYTES);
                assertThat(namespaceBytes(node, kind))
                        .as("the namespace's part of %s", kind)
                        .isBetween(STATE_BYTES * 7 / 10, bytes(node, used));
                stores.assertOthersWork(node);
                stores.assertReadable(node);
                stores.deleteAll(kind, node);
                if (kind != StoreKind.INSTANCES) {
                    assertThat(bytes(node, used)).as("%s", kind).isLessThan(20_000);
                }
            }
        }
    }

    @Test
    @LongTest
    void aDirectoryAboveTheLimitServesReadsAndDeletesAndReportsIt() throws Exception {
        try (EmbeddedNode node = EmbeddedNode.start(home, SETTING)) {
            for (StoreKind kind : FullStores.KINDS) {
                assertThat(stores.fill(kind, node)).as("the values of %s", kind).isPositive();
                stores.assertOthersWork(node);
            }
            assertThat(bytes(node, "state.usedBytes")).isLessThanOrEqualTo(STATE_BYTES);
        }
        try (EmbeddedNode node =
                EmbeddedNode.start(home, "memory.state-bytes=" + STATE_BYTES / 2)) {
            stores.assertReadable(node);
            stores.assertOthersWork(node);
            Conditions.await("the finding", TIMEOUT, () -> hasProblem(node, "state-near-limit"));
            assertThat(
                            new InProcessCli(Map.of("MAINSTAY_SERVER", node.httpUrl()))
                                    .run("status", "--all")
                                    .out())
                    .contains("Redis keys (", "memory.stores.znodes.used");
            assertThat(TestHttp.get(node.httpUrl() + "/metrics").body())
                    .containsPattern("mainstay_memory_store_used_bytes\\{store=\"keys\"} [1-9]");

            stores.deleteAll(StoreKind.KEYS, node);
            stores.assertOthersWork(node);
            Conditions.await("no finding", TIMEOUT, () -> !hasProblem(node, "state-near-limit"));
        }
    }

    @Test
    void aRegisteredInstanceRegistersAgainWhileTheRegistryIsFull() throws Exception {
        try (EmbeddedNode node = EmbeddedNode.start(home, "memory.state-bytes=256KiB");
                StoreClient client = StoreClient.open(StoreKind.INSTANCES, node)) {
            int count = 0;
            while (client.put("i" + count, "value")) {
                assertThat(++count).isLessThan(1_000);
            }

            assertThat(client.put("i0", "a slightly longer value")).isTrue();
            assertThat(client.put("i0", "x".repeat(20_000))).isFalse();
            assertThat(client.contains("i0", "a slightly longer value")).isTrue();
        }
    }

    @Test
    void anExistingCounterCountsWhileNewOnesAreRejected() throws Exception {
        try (EmbeddedNode node = EmbeddedNode.start(home, "memory.state-bytes=256KiB")) {
            String url = node.httpUrl() + "/api/v1/coordination/counters/" + "c".repeat(150);
            int count = 0;
            TestHttp.Response response;
            do {
                response = TestHttp.call("POST", url + count, "{\"add\":1}");
                assertThat(++count).isLessThan(2_000);
            } while (response.status() == 200);

            assertThat(count).isGreaterThan(10);
            assertThat(response.body()).contains("memory.state-bytes");
            assertThat(TestHttp.call("POST", url + 0, "{\"add\":1}").status()).isEqualTo(200);
            stores.assertOthersWork(node);
        }
    }
}
