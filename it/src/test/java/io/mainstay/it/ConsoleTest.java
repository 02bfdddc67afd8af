package io.mainstay.it;

import io.mainstay.platform.sim.LongTest;
import io.mainstay.testkit.NodeProcess;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;

/// Tests the console in a real browser against a real node. Each subject has its own file and runs
/// as a nested class, so that all of them stay in one JVM and share the node and the browser.
@Tag("console")
class ConsoleTest {

    @SuppressWarnings("NullAway.Init")
    private static HeadlessBrowser browser;

    @TempDir static Path directory;

    @SuppressWarnings("NullAway.Init")
    private static NodeProcess node;

    @BeforeAll
    static void setUp() {
        browser = HeadlessBrowser.open();
        node = NodeProcess.start(directory.resolve("node"));
    }

    @AfterAll
    static void tearDown() {
        if (browser != null) {
            browser.close();
        }
        if (node != null) {
            node.close();
        }
    }

    static HeadlessBrowser browser() {
        return browser;
    }

    static NodeProcess node() {
        return node;
    }

    @Nested
    class Overview extends ConsoleOverviewCases {}

    @Nested
    class Registry extends ConsoleRegistryCases {}

    @Nested
    @LongTest
    class Routes extends ConsoleRoutesCases {}

    @Nested
    class Transactions extends ConsoleTransactionsCases {}

    @Nested
    @LongTest
    class Topics extends ConsoleTopicsCases {}

    @Nested
    class SignIn extends ConsoleSignInCases {}
}
