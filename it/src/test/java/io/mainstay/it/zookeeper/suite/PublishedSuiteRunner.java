package io.mainstay.it.zookeeper.suite;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.it.peer.ExpectedDifferences;

import org.apache.curator.test.TestingQuorumPeerMain;
import org.junit.platform.engine.DiscoverySelector;
import org.junit.platform.engine.FilterResult;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.launcher.PostDiscoveryFilter;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/// Runs third-party tests with nodes as their servers. `-Dmainstay.suites=zookeeper` runs them
/// against real ZooKeeper servers; a test that also fails there is not a Mainstay bug.
final class PublishedSuiteRunner {

    private static final boolean OWN_SERVERS =
            "zookeeper".equals(System.getProperty("mainstay.suites"));

    private static final Map<String, String> SETTINGS =
            Map.of(
                    // The digest of super:test, which ChrootTest expects to be set.
                    "zookeeper.DigestAuthenticationProvider.superDigest",
                    "super:D/InIHSb7yEEbrWz8b9l71RjZJU=",
                    "zookeeper.admin.enableServer",
                    "false",
                    "zookeeper.extendedTypesEnabled",
                    "true",
                    "zookeeper.forceSync",
                    "no");

    private PublishedSuiteRunner() {}

    /// @param name a class, or one of its methods as `CLASS#METHOD`
    /// @param clusters whether a test's multi-server ensembles are nodes too
    /// @param excluded the methods that do not run, by display name
    /// @param directory the directory for data
    static void run(String name, boolean clusters, Set<String> excluded, Path directory) {
        Map<String, String> settings = new HashMap<>(SETTINGS);
        settings.put("build.test.dir", directory.toString());
        if (!OWN_SERVERS) {
            settings.put("zookeeper.serverCnxnFactory", NodeCnxnFactory.class.getName());
        }
        Map<String, String> before = new HashMap<>();
        settings.forEach((key, value) -> before.put(key, System.setProperty(key, value)));
        TestingQuorumPeerMain.useNodeClusters(clusters && !OWN_SERVERS);
        try {
            run(name, excluded);
        } finally {
            TestingQuorumPeerMain.useNodeClusters(false);
            before.forEach(PublishedSuiteRunner::put);
        }
    }

    private static void put(String key, String value) {
        if (value == null) {
            System.clearProperty(key);
        } else {
            System.setProperty(key, value);
        }
    }

    /// Fails unless the failed tests are those in `expected-differences/zookeeper-suites.txt`.
    private static void run(String name, Set<String> excluded) {
        String simpleName = name.substring(name.lastIndexOf('.') + 1);
        String className = simpleName.split("#", 2)[0];
        ExpectedDifferences differences = ExpectedDifferences.load("zookeeper-suites");
        Results results =
                execute(
                        name.contains("#")
                                ? DiscoverySelectors.selectMethod(name)
                                : DiscoverySelectors.selectClass(name),
                        excluded);
        results.failed.forEach(
                (test, cause) -> {
                    String method = className + "#" + test.getLegacyReportingName();
                    String statement = method + " at line " + failedLine(cause, className);
                    differences.record(
                            differences.isListed(statement) ? statement : method,
                            statement + ": " + cause);
                });
        differences.verify(
                entry -> entry.startsWith(simpleName + (name.contains("#") ? "(" : "#")));
        assertThat(results.passed).isPositive();
    }

    /// Returns the innermost line of the test class in the stack trace, or -1.
    private static int failedLine(Throwable failure, String simpleClassName) {
        return Stream.of(failure.getStackTrace())
                .filter(frame -> frame.getClassName().endsWith("." + simpleClassName))
                .mapToInt(StackTraceElement::getLineNumber)
                .findFirst()
                .orElse(-1);
    }

    private static Results execute(DiscoverySelector selector, Set<String> excluded) {
        PostDiscoveryFilter filter =
                test -> FilterResult.includedIf(!excluded.contains(test.getDisplayName()));
        Results results = new Results();
        LauncherFactory.create()
                .execute(
                        LauncherDiscoveryRequestBuilder.request()
                                .selectors(selector)
                                .filters(filter)
                                .build(),
                        results);
        return results;
    }

    private static final class Results implements TestExecutionListener {
        private final Map<TestIdentifier, Throwable> failed = new LinkedHashMap<>();
        private int passed;

        @Override
        public void executionFinished(TestIdentifier test, TestExecutionResult result) {
            if (result.getStatus() == TestExecutionResult.Status.SUCCESSFUL) {
                passed += test.isTest() ? 1 : 0;
            } else {
                failed.put(test, result.getThrowable().orElseGet(AssertionError::new));
            }
        }
    }
}
