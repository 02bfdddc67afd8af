package io.mainstay.it.zookeeper.differential;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.it.EmbeddedNode;
import io.mainstay.testkit.TestNode;

import org.apache.zookeeper.server.NIOServerCnxnFactory;
import org.apache.zookeeper.server.ZooKeeperServer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.File;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/// Tests that the same clients get the same responses and events from a node as from a real
/// ZooKeeper. `-Dmainstay.seed=N` runs one script and prints it.
class ZooKeeperDifferentialTest {

    private static final boolean LONG = Boolean.getBoolean("mainstay.long");
    private static final int SCRIPTS =
            Boolean.getBoolean("mainstay.soak") ? 4_000 : LONG ? 1_000 : 80;
    private static final int STEPS = 80;
    private static final int PARALLELISM = 16;

    /// The minimum count of each request, error, event and kind of watch in a long run. Anything
    /// rarer counts as not compared.
    private static final int MIN_OCCURRENCES = 20;

    @TempDir static Path home;
    private static TestNode node;
    private static NIOServerCnxnFactory peer;
    private static final ScriptCoverage COVERAGE = new ScriptCoverage();

    @BeforeAll
    static void start() throws Exception {
        node = EmbeddedNode.start(home.resolve("node"));
        System.setProperty("zookeeper.extendedTypesEnabled", "true");
        System.setProperty("zookeeper.forceSync", "no");
        File data = home.resolve("zookeeper").toFile();
        ZooKeeperServer server = new ZooKeeperServer(data, data, 2_000);
        peer = new NIOServerCnxnFactory();
        peer.configure(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        peer.startup(server);
    }

    @AfterAll
    static void stop() {
        node.close();
        peer.shutdown();
    }

    @Test
    void nodeAndZooKeeperGiveTheSameResponses() throws Exception {
        Long one = Long.getLong("mainstay.seed");
        Map<Long, String> differences = new TreeMap<>();
        try (ExecutorService threads = Executors.newFixedThreadPool(PARALLELISM)) {
            Map<Long, Future<String>> runs = new TreeMap<>();
            for (long seed = 0; seed < SCRIPTS; seed++) {
                long own = one == null ? seed : one;
                Callable<String> run = () -> difference(own);
                runs.putIfAbsent(own, threads.submit(run));
                if (one != null) {
                    break;
                }
            }
            for (var run : runs.entrySet()) {
                String difference = run.getValue().get();
                if (!difference.isEmpty()) {
                    differences.put(run.getKey(), difference);
                }
            }
        }
        assertThat(differences.values().stream().limit(20).toList())
                .as("%d of %d scripts differ", differences.size(), SCRIPTS)
                .isEmpty();
        if (LONG && one == null) {
            System.out.println("compared " + COVERAGE);
            assertThat(COVERAGE.rarerThan(MIN_OCCURRENCES)).isEmpty();
        }
    }

    /// Returns the first step that differs and the two before it, or an empty string if none
    /// differs.
    private static String difference(long seed) throws Exception {
        String root = "/script" + seed;
        List<String> wanted = ZooKeeperScript.run(seed, peer.getLocalPort(), root, STEPS);
        COVERAGE.add(wanted);
        List<String> got = ZooKeeperScript.run(seed, node.zooKeeperPort(), root, STEPS);
        for (int i = 0; i < Math.max(wanted.size(), got.size()); i++) {
            String expected = i < wanted.size() ? wanted.get(i) : "nothing";
            String actual = i < got.size() ? got.get(i) : "nothing";
            if (!expected.equals(actual)) {
                return "seed %d, after%n  %s%nZooKeeper: %s%nMainstay:  %s%n"
                        .formatted(
                                seed,
                                String.join("\n  ", wanted.subList(Math.max(0, i - 4), i)),
                                expected,
                                actual);
            }
        }
        return "";
    }
}
