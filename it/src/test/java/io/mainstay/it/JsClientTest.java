package io.mainstay.it;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.platform.sim.LongTest;
import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.TestHttp;
import io.mainstay.testkit.TestNode;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/// Runs the unmodified npm package `eureka-js-client` against a node.
@LongTest
@Tag("registry")
class JsClientTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    @TempDir Path directory;

    @Test
    void clientRegistersSendsHeartbeatsFetchesAndDeregisters() throws Exception {
        NodeJsProgram js = NodeJsProgram.install(ExamplePaths.jsClient(), directory);
        Path log = directory.resolve("client.log");
        try (TestNode node = EmbeddedNode.start(directory.resolve("node"));
                RecordingProxy proxy = new RecordingProxy()) {
            proxy.target(node.eurekaUrl());
            EurekaTestClient calls = new EurekaTestClient(node.eurekaUrl());
            assertThat(calls.register("SHOP", "shop-1", 600)).isEqualTo(204);
            String port = Integer.toString(URI.create(proxy.eurekaUrl()).getPort());
            Process client = js.run(log, "client.js", "127.0.0.1", port);
            try {
                awaitLogLine(log, "started");
                awaitLogLine(log, "sees [shop-1]");
                // This client identifies an instance by host and port.
                String second =
                        EurekaTestClient.instance("SHOP", "shop-2", 600, "")
                                .replace("8080", "8081");
                assertThat(TestHttp.call("POST", calls.url() + "apps/SHOP", second).status())
                        .isEqualTo(204);
                awaitLogLine(log, "sees [shop-1 shop-2]");
                // Heartbeats keep the 8 s lease alive.
                Conditions.await(
                        "twenty beats",
                        TIMEOUT,
                        () -> proxy.count("apps/js-shop/js-1", "PUT") >= 20);
                assertThat(calls.status("JS-SHOP", "js-1")).isEqualTo(200);
                assertThat(proxy.count("apps/js-shop", "POST")).as("registered once").isOne();
                client.destroy();
                assertThat(client.waitFor(60, TimeUnit.SECONDS)).as("it ends").isTrue();
                assertThat(calls.status("JS-SHOP", "js-1")).as("it said good-bye").isEqualTo(404);
            } finally {
                client.destroyForcibly();
            }
        }
    }

    private static void awaitLogLine(Path log, String line) {
        Conditions.await(
                "the client to say: " + line, TIMEOUT, () -> Files.readString(log).contains(line));
    }
}
