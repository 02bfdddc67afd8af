package io.mainstay.it.zookeeper.suite;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.platform.sim.LongTest;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/// Runs the unmodified tests of ZooKeeper and Curator with a node as their server.
/// `-Dmainstay.long=true` runs all tests that concern clients.
@LongTest
class PublishedSuitesTest {

    private static final String ZOOKEEPER = "org.apache.zookeeper.";
    private static final String CURATOR = "org.apache.curator.";
    private static final String FRAMEWORK = CURATOR + "framework.";
    private static final String RECIPES = FRAMEWORK + "recipes.";

    private static final List<String> SHORT =
            List.of(
                    ZOOKEEPER + "test.AuthTest",
                    ZOOKEEPER + "test.PersistentRecursiveWatcherTest",
                    ZOOKEEPER + "test.WatcherFuncTest",
                    FRAMEWORK + "imps.TestTransactionsNew",
                    RECIPES + "leader.TestLeaderSelectorParticipants",
                    RECIPES + "locks.TestLockACLs");

    private static final List<String> MORE =
            List.of(
                    ZOOKEEPER + "GetAllChildrenNumberTest",
                    ZOOKEEPER + "GetEphemeralsTest",
                    ZOOKEEPER + "ZooKeeperTest",
                    ZOOKEEPER + "test.ACLRootTest",
                    ZOOKEEPER + "test.AsyncOpsTest",
                    ZOOKEEPER + "test.ChrootTest",
                    ZOOKEEPER + "test.ClientTest",
                    ZOOKEEPER + "test.CreateTest",
                    ZOOKEEPER + "test.FourLetterWordsTest",
                    ZOOKEEPER + "test.GetChildren2Test",
                    ZOOKEEPER + "test.MaxCnxnsTest",
                    ZOOKEEPER + "test.MultiOperationTest",
                    ZOOKEEPER + "test.NullDataTest",
                    ZOOKEEPER + "test.PersistentWatcherACLTest",
                    ZOOKEEPER + "test.PersistentWatcherTest",
                    ZOOKEEPER + "test.StatTest",
                    ZOOKEEPER + "test.SyncCallTest",
                    ZOOKEEPER + "test.WatcherTest",
                    CURATOR + "BasicTests",
                    CURATOR + "TestRetryLoop",
                    CURATOR + "TestSessionFailRetryLoop",
                    CURATOR + "connection.TestThreadLocalRetryLoop",
                    FRAMEWORK + "client.TestBackgroundStates",
                    FRAMEWORK + "client.TestResetConnectionWithBackgroundFailure",
                    FRAMEWORK + "ensemble.TestEnsembleProvider",
                    FRAMEWORK + "imps.TestBlockUntilConnected",
                    FRAMEWORK + "imps.TestCompression",
                    FRAMEWORK + "imps.TestCompressionInTransactionNew",
                    FRAMEWORK + "imps.TestCompressionInTransactionOld",
                    FRAMEWORK + "imps.TestCreate",
                    FRAMEWORK + "imps.TestCreateReturningStat",
                    FRAMEWORK + "imps.TestDelete",
                    FRAMEWORK + "imps.TestEnabledSessionExpiredState",
                    FRAMEWORK + "imps.TestEnsureContainers",
                    FRAMEWORK + "imps.TestExistsBuilder",
                    FRAMEWORK + "imps.TestFailedDeleteManager",
                    FRAMEWORK + "imps.TestFramework",
                    FRAMEWORK + "imps.TestFrameworkBackground",
                    FRAMEWORK + "imps.TestFrameworkEdges",
                    FRAMEWORK + "imps.TestMultiClient",
                    FRAMEWORK + "imps.TestNamespaceFacade",
                    FRAMEWORK + "imps.TestSetData",
                    FRAMEWORK + "imps.TestTempFramework",
                    FRAMEWORK + "imps.TestTransactionsOld",
                    FRAMEWORK + "imps.TestWatcherIdentity",
                    FRAMEWORK + "imps.TestWatcherRemovalManager",
                    FRAMEWORK + "imps.TestWatchesBuilder",
                    FRAMEWORK + "schema.TestSchema",
                    FRAMEWORK + "state.TestConnectionStateManager",
                    RECIPES + "atomic.TestCachedAtomicCounter",
                    RECIPES + "atomic.TestDistributedAtomicLong",
                    RECIPES + "barriers.TestDistributedBarrier",
                    RECIPES + "barriers.TestDistributedDoubleBarrier",
                    RECIPES + "cache.TestCuratorCache",
                    RECIPES + "cache.TestCuratorCacheBridge",
                    RECIPES + "cache.TestCuratorCacheEdges",
                    RECIPES + "cache.TestCuratorCacheEventOrdering",
                    RECIPES + "cache.TestCuratorCacheWrappers",
                    RECIPES + "cache.TestNodeCache",
                    RECIPES + "cache.TestPathChildrenCache",
                    RECIPES + "cache.TestPathChildrenCacheEventOrdering",
                    RECIPES + "cache.TestTreeCache",
                    RECIPES + "cache.TestTreeCacheEventOrdering",
                    RECIPES + "cache.TestTreeCacheIteratorAndSize",
                    RECIPES + "cache.TestTreeCacheRandomTree",
                    RECIPES + "cache.TestWrappedNodeCache",
                    RECIPES + "leader.TestLeaderAcls",
                    RECIPES + "leader.TestLeaderLatch",
                    RECIPES + "leader.TestLeaderSelector",
                    RECIPES + "leader.TestLeaderSelectorEdges",
                    RECIPES + "leader.TestLeaderSelectorWithExecutor",
                    RECIPES + "locks.TestInterProcessMultiMutex",
                    RECIPES + "locks.TestInterProcessMutex",
                    RECIPES + "locks.TestInterProcessReadWriteLock",
                    RECIPES + "locks.TestInterProcessSemaphore",
                    RECIPES + "locks.TestInterProcessSemaphoreMutex",
                    RECIPES + "locks.TestLockInternals",
                    RECIPES + "nodes.TestGroupMember",
                    RECIPES + "nodes.TestPersistentEphemeralNode",
                    RECIPES + "nodes.TestPersistentEphemeralNodeListener",
                    RECIPES + "nodes.TestPersistentNode",
                    RECIPES + "nodes.TestPersistentTtlNode",
                    RECIPES + "queue.TestBoundedDistributedQueue",
                    RECIPES + "queue.TestDistributedDelayQueue",
                    RECIPES + "queue.TestDistributedIdQueue",
                    RECIPES + "queue.TestDistributedPriorityQueue",
                    RECIPES + "queue.TestDistributedQueue",
                    RECIPES + "queue.TestLongNetworkPartition",
                    RECIPES + "queue.TestQueueSharder",
                    RECIPES + "queue.TestSimpleDistributedQueue",
                    RECIPES + "shared.TestSharedCount",
                    RECIPES + "watch.TestPersistentWatcher");

    /// These run in [PublishedClusterSuitesTest].
    static final Set<String> CLUSTER_TESTS =
            Set.of("testProtectionWithKilledSession()", "testServerLoss()");

    @TempDir static Path directory;
    private static @Nullable SuiteWorkers workers;

    @BeforeAll
    static void startWorkers() throws IOException {
        if (Boolean.getBoolean("mainstay.long")) {
            workers = new SuiteWorkers(directory, classes().toList());
        }
    }

    @AfterAll
    static void stopWorkers() {
        if (workers != null) {
            workers.close();
        }
    }

    static Stream<String> classes() {
        String one = System.getProperty("mainstay.suite", "");
        return Boolean.getBoolean("mainstay.long") || !one.isEmpty()
                ? Stream.concat(SHORT.stream(), MORE.stream()).filter(name -> name.contains(one))
                : SHORT.stream();
    }

    @Timeout(3_600)
    @ParameterizedTest
    @MethodSource("classes")
    void aNodePassesWhatZooKeeperPasses(String name) throws IOException {
        // Many tests assert real time, so one that fails beside others is repeated alone.
        for (String test : workers == null ? List.of(name) : workers.awaitFailures(name)) {
            PublishedSuiteRunner.run(test, false, CLUSTER_TESTS, directory);
        }
    }

    @Test
    void wholeClassIsRepeatedUnlessOnlyMethodsHaveFailed() {
        String methods = "The differences:\nnew: T#a()\n        cause\nnew: T#b()\n";
        assertThat(SuiteWorkers.failedTests("p.T", methods)).containsExactly("p.T#a", "p.T#b");
        for (String failure :
                List.of("its worker exited", methods + "gone: T#c()", methods + "new: T#p.T")) {
            assertThat(SuiteWorkers.failedTests("p.T", failure)).containsExactly("p.T");
        }
    }
}
