package io.mainstay.it;

import io.mainstay.testkit.NodeProcess;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;

/// Base class for the subjects of [ConsoleTest]. Each test starts on the Overview page of the
/// shared node, with an empty registry.
abstract class ConsoleCases {
    static final int LEASE_SECONDS = 600;
    static final String SERVICES = ".list tbody .row";

    final HeadlessBrowser browser = ConsoleTest.browser();
    final NodeProcess node = ConsoleTest.node();
    final EurekaTestClient eureka = new EurekaTestClient(node.eurekaUrl());

    @BeforeEach
    void open() {
        browser.navigate(node.httpUrl());
        browser.awaitText("h1", "Overview");
        browser.errors();
    }

    /// Leaves an empty registry for the next test.
    @AfterEach
    void clear() throws Exception {
        browser.navigate("about:blank");
        eureka.cancelAll();
        team().cancelAll();
    }

    /// The registry of the namespace `team-a`.
    final EurekaTestClient team() {
        return new EurekaTestClient(node.eurekaUrl().replace("/eureka/", "/ns/team-a/eureka/"));
    }
}
