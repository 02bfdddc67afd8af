package io.mainstay.it.zookeeper.suite;

import io.mainstay.platform.sim.LongTest;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/// Runs Curator's multi-server tests, which stop some of their servers. Each server is a node, and
/// stopping one kills it.
@LongTest
@Tag("curator-cluster")
class PublishedClusterSuitesTest {

    @TempDir Path directory;

    private static final List<String> CLASSES =
            List.of(
                    "imps.TestFrameworkEdges#testProtectionWithKilledSession",
                    "imps.TestReadOnly#testConnectionStateNewClient",
                    "imps.TestReconfiguration#testBasicGetConfig",
                    "imps.TestWithCluster",
                    "recipes.cache.TestCuratorCacheConsistency",
                    "recipes.cache.TestCuratorCacheEdges#testServerLoss",
                    "recipes.cache.TestPathChildrenCacheInCluster",
                    "recipes.leader.TestLeaderLatchCluster",
                    "recipes.leader.TestLeaderSelectorCluster",
                    "recipes.locks.TestInterProcessSemaphoreCluster");

    static Stream<String> classes() {
        String one = System.getProperty("mainstay.suite", "");
        return CLASSES.stream().filter(name -> name.contains(one));
    }

    @ParameterizedTest
    @MethodSource("classes")
    void aClusterPassesWhatZooKeeperPasses(String name) {
        PublishedSuiteRunner.run("org.apache.curator.framework." + name, true, Set.of(), directory);
    }
}
