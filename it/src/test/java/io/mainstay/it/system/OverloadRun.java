package io.mainstay.it.system;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.common.memory.PoolBalancer;
import io.mainstay.common.memory.StoreKind;
import io.mainstay.it.cluster.TestCluster;
import io.mainstay.it.memory.FullStores;
import io.mainstay.it.memory.Stall;
import io.mainstay.it.memory.StalledClients;
import io.mainstay.it.system.check.ExpectedFailures;
import io.mainstay.it.system.load.ExtraPorts;
import io.mainstay.it.system.load.LoadCatalog;
import io.mainstay.it.system.load.LoadContext;
import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.JavaProcess;
import io.mainstay.testkit.NodeProcess;
import io.mainstay.testkit.network.TestHost;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;

/// Overloads each head of one node in turn, and then all together, beside the loads of the system
/// test. See `docs/internals/system-test.md`.
final class OverloadRun implements AutoCloseable {
    private static final int IDLE_CONNECTIONS = 1_000;
    private static final int IDLE_CONNECTIONS_TOGETHER = 300;
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    /// The loads keep a little data of their own.
    private static final long IDLE_STATE_BYTES = 8 << 20;

    /// The heap that no store or pool counts, with room for the garbage that a collection leaves.
    private static final long MAX_UNCOUNTED_BYTES = 2 * PoolBalancer.IDLE_HEAP_BYTES;

    private final List<NodeProcess> nodes = new ArrayList<>();
    private final LoadContext context;
    private final NodeProcess target;
    private final FullStores stores = new FullStores();
    private final List<OverloadRow> rows =
            Arrays.stream(OverloadRow.values())
                    .filter(row -> row.name().matches(System.getProperty("mainstay.rows", ".*")))
                    .toList();

    /// @param size 1 or 3
    OverloadRun(Path directory, int size, int heapMib, String collector) throws Exception {
        List<String> flags = FullStores.jvmFlags(heapMib, collector);
        List<ExtraPorts> ports = Stream.generate(ExtraPorts::reserve).limit(size).toList();
        if (size == 1) {
            nodes.add(
                    NodeProcess.start(
                            JavaProcess.sameJava(),
                            flags,
                            directory,
                            settings(ports, 0).toArray(String[]::new)));
        } else {
            List<TestHost> hosts =
                    Stream.generate(TestHost::local)
                            .limit(size)
                            .map(
                                    host ->
                                            new TestHost(
                                                    host.java(),
                                                    flags,
                                                    host.address(),
                                                    host.peerAddress()))
                            .toList();
            nodes.addAll(
                    TestCluster.threeVoters(
                                    JavaProcess.sameClasspath(),
                                    directory,
                                    hosts,
                                    node -> settings(ports, node))
                            .nodes());
        }
        target = nodes.getFirst();
        context = new LoadContext(nodes, ports, directory, TIMEOUT);
    }

    private static List<String> settings(List<ExtraPorts> ports, int node) {
        List<String> all = new ArrayList<>(ports.get(node).settings(ports));
        all.addAll(
                List.of(
                        "threads.data-shards=1",
                        "threads.peer-links=1",
                        "registry.delta-window-ms=10000"));
        return all;
    }

    void run() throws Exception {
        try (RunningLoads loads = new RunningLoads(LoadRate.NORMAL);
                LiveLeases leases = new LiveLeases(target)) {
            loads.start(context, List.of(LoadCatalog.values()));
            for (OverloadRow row : rows) {
                overloadAlone(row, loads);
                leases.assertAlive();
            }
            overloadTogether(loads);
            leases.assertAlive();
            deleteData();
            loads.awaitProgress();
            assertThat(loads.stop()).isEmpty();
            assertThat(loads.verify()).isEmpty();
        }
        for (NodeProcess node : nodes) {
            Conditions.await(
                    "the heap of the deleted data",
                    TIMEOUT,
                    () -> uncountedBytes(node) < MAX_UNCOUNTED_BYTES);
        }
        ExpectedFailures expected = ExpectedFailures.checkedIn();
        assertThat(context.violations()).filteredOn(each -> !expected.contains(each)).isEmpty();
        restartWithFullStores();
        for (NodeProcess node : nodes) {
            assertThat(node.process().log().lines().filter(line -> line.contains("OutOf")))
                    .isEmpty();
        }
    }

    private void overloadAlone(OverloadRow row, RunningLoads loads) throws Exception {
        System.out.printf("%tT %s%n", System.currentTimeMillis(), row);
        if (row.store != null) {
            assertThat(stores.fill(row.store, target)).isPositive();
        }
        try (var _ = new StalledClients(target, context::port, row.stalls(), IDLE_CONNECTIONS)) {
            printPools();
            loads.awaitProgress(operation -> !row.affects(operation));
        }
        if (row.store != null) {
            stores.deleteAll(row.store, target);
        }
        // Two successes include one that began after the overload.
        loads.awaitProgress(row::affects, 2, TIMEOUT);
    }

    /// Every protocol has a crowd of its own, so only the loads that need no full store must continue.
    private void overloadTogether(RunningLoads loads) throws Exception {
        System.out.printf("%tT all together%n", System.currentTimeMillis());
        fillStores();
        try (var _ =
                new StalledClients(
                        target,
                        context::port,
                        List.of(Stall.values()),
                        IDLE_CONNECTIONS_TOGETHER)) {
            printPools();
            loads.awaitProgress(
                    operation ->
                            Arrays.stream(OverloadRow.values())
                                    .noneMatch(
                                            row ->
                                                    row.store != null
                                                            && row.store != StoreKind.MQTT
                                                            && row.affects(operation)));
        }
        stores.assertReadable(target);
    }

    private static long uncountedBytes(NodeProcess node) throws Exception {
        long bytes =
                FullStores.liveBytes(node)
                        - FullStores.bytes(node, "state.usedBytes")
                        - FullStores.bytes(node, "buffers.usedBytes");
        System.out.printf("  %d MiB of heap are not counted%n", bytes >> 20);
        return bytes;
    }

    private void printPools() throws Exception {
        System.out.println(
                "  "
                        + FullStores.pools(target).keySet().stream()
                                .filter(name -> !name.toString().startsWith("connections/"))
                                .toList());
    }

    private void fillStores() throws Exception {
        for (StoreKind kind : FullStores.KINDS) {
            stores.fill(kind, target);
        }
    }

    private void deleteData() throws Exception {
        for (StoreKind kind : FullStores.KINDS) {
            stores.deleteAll(kind, target);
        }
    }

    /// In a cluster, the node is down while the stores change, and catches up afterwards.
    private void restartWithFullStores() throws Exception {
        System.out.printf("%tT restart%n", System.currentTimeMillis());
        fillStores();
        target.kill();
        if (nodes.size() > 1) {
            Conditions.await(
                    "a write without the node", TIMEOUT, () -> stores.canWrite(nodes.getLast()));
            for (int round = 0; round < 2; round++) {
                stores.deleteAll(StoreKind.ZNODES, nodes.getLast());
                stores.fill(StoreKind.ZNODES, nodes.getLast());
            }
        }
        target.restart();
        stores.assertReadable(target);
        stores.assertOthersWork(target);
        deleteData();
        for (NodeProcess node : nodes) {
            Conditions.await(
                    "idle memory",
                    TIMEOUT,
                    () ->
                            FullStores.bytes(node, "state.usedBytes")
                                                    - FullStores.bytes(
                                                            node, "stores.history.usedBytes")
                                                    - FullStores.bytes(
                                                            node, "stores.kvHistory.usedBytes")
                                            < IDLE_STATE_BYTES
                                    && FullStores.hasEmptyBuffers(node));
        }
    }

    @Override
    public void close() {
        nodes.forEach(NodeProcess::close);
    }
}
