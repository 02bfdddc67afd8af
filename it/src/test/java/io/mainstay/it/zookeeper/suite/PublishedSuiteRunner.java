package io.mainstay.it.zookeeper.suite;

import static org.assertj.core.api.Assertions.assertThat;

import org.apache.curator.test.TestingQuorumPeerMain;
import org.junit.platform.engine.DiscoverySelector;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.launcher.LauncherDiscoveryRequest;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/// Runs third-party tests with nodes as their servers. `-Dmainstay.suites=zookeeper` runs them
/// against real ZooKeeper servers; a test that also fails there is not a Mainstay bug.
final class PublishedSuiteRunner {

    private static final boolean OWN_SERVERS =
            "zookeeper".equals(System.getProperty("mainstay.suites"));

    private static final Map<String, String> SETTINGS =
            Map.of(
                    "zookeeper.admin.enableServer", "false",
                    "zookeeper.extendedTypesEnabled", "true",
                    "zookeeper.forceSync", "no");

    private PublishedSuiteRunner() {}

    /// @param name a class, or one of its methods as `CLASS#METHOD`
    /// @param clusters whether a test's multi-server ensembles are nodes too
    /// @param excluded tests whose results are ignored, as `CLASS.METHOD()`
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

    private static void run(String name, Set<String> excluded) {
        boolean one = name.indexOf('#') > 0;
        DiscoverySelector selector =
                one ? DiscoverySelectors.selectMethod(name) : DiscoverySelectors.selectClass(name);
        LauncherDiscoveryRequest request =
                LauncherDiscoveryRequestBuilder.request().selectors(selector).build();
        String className = one ? name.substring(0, name.indexOf('#')) : name;
        Results results =
                new Results(className.substring(className.lastIndexOf('.') + 1), excluded);
        LauncherFactory.create().execute(request, results);
        assertThat(results.failed).isEmpty();
        assertThat(results.passed).isPositive();
    }

    private static final class Results implements TestExecutionListener {
        private final String className;
        private final Set<String> excluded;
        private final Set<String> failed = new TreeSet<>();
        private int passed;

        Results(String className, Set<String> excluded) {
            this.className = className;
            this.excluded = excluded;
        }

        @Override
        public void executionFinished(TestIdentifier test, TestExecutionResult result) {
            String name = className + "." + test.getDisplayName();
            if (result.getStatus() == TestExecutionResult.Status.SUCCESSFUL) {
                passed += test.isTest() ? 1 : 0;
            } else if (!excluded.contains(name)) {
                failed.add(name + ": " + result.getThrowable().orElse(null));
            }
        }
    }
}
