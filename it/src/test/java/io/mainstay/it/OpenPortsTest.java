package io.mainstay.it;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.platform.sim.LongTest;
import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.DemoServiceProcess;
import io.mainstay.testkit.JavaProcess;
import io.mainstay.testkit.NodeProcess;
import io.mainstay.testkit.TestHttp;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Tests which clients are rejected once a user is added, using a stock Eureka client without
/// credentials.
@LongTest
@Tag("access")
class OpenPortsTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final Pattern HEARTBEATS = Pattern.compile("\"beats\":(\\d+)");
    private static final String DEFINITIONS =
            """
            {"users":[{"name":"shop","password_hash":"","hashing_algorithm":"rabbit_password_hashing_sha256","tags":[]},
                      {"name":"boss","password":"boss password","tags":["administrator"]}],
             "vhosts":[{"name":"/"}],
             "permissions":[{"user":"shop","vhost":"/","configure":".*","write":".*","read":".*"}]}
            """;

    @TempDir Path directory;

    private static long heartbeats(NodeProcess node) throws Exception {
        Matcher heartbeats =
                HEARTBEATS.matcher(
                        TestHttp.get(node.httpUrl() + "/api/v1/registry/services/INVENTORY")
                                .body());
        return heartbeats.find() ? Long.parseLong(heartbeats.group(1)) : -1;
    }

    @Test
    void messagingUsersDoNotAffectEurekaClientsAndANodeUserReportsRejectedClients()
            throws Exception {
        CliRunner program = new CliRunner(directory);
        try (NodeProcess node = NodeProcess.start(directory.resolve("node"));
                DemoServiceProcess inventory =
                        DemoServiceProcess.launch(
                                JavaProcess.sameJava(),
                                ExamplePaths.demoService(),
                                directory,
                                "inventory",
                                node.eurekaUrl())) {
            inventory.awaitStarted();
            Conditions.await("the first beat", TIMEOUT, () -> heartbeats(node) > 0);

            String guest =
                    Base64.getEncoder()
                            .encodeToString("guest:guest".getBytes(StandardCharsets.UTF_8));
            String management = "http://localhost:" + node.managementPort() + "/api/definitions";
            var loaded =
                    TestHttp.call(
                            "POST",
                            management,
                            DEFINITIONS,
                            "application/json",
                            "Authorization",
                            "Basic " + guest);
            assertThat(loaded.status()).as(loaded.body()).isBetween(200, 204);
            assertThat(TestHttp.get(node.httpUrl() + "/api/v1/messaging/queues").status())
                    .isEqualTo(401);

            long before = heartbeats(node);
            Conditions.await("more beats", TIMEOUT, () -> heartbeats(node) > before + 2);
            assertThat(inventory.visibleInstances()).containsExactly(inventory.id());
            assertThat(inventory.process().log()).doesNotContainPattern("(?<![.:\\d])401(?!\\d)");

            Map<String, String> boss =
                    Map.of(
                            "MAINSTAY_SERVER",
                            node.httpUrl(),
                            "MAINSTAY_USER",
                            "boss",
                            "MAINSTAY_PASSWORD",
                            "boss password");
            assertThat(program.run(Map.of("MAINSTAY_SERVER", node.httpUrl()), "status").out())
                    .contains("Open to everybody on this machine: eureka, grpc")
                    .containsPattern("access.eureka +everybody on this machine")
                    .containsPattern("access.messaging +users");
            CliRunner.Result added = program.run(boss, "user", "add", "ann", "--role", "viewer");
            assertThat(added.exitCode()).as(added.err()).isZero();
            assertThat(added.err()).contains("will be rejected", "INVENTORY (1)");
            assertThat(TestHttp.get(node.eurekaUrl() + "apps/").status()).isEqualTo(401);

            assertThat(program.run(boss, "access", "open", "eureka").exitCode()).isZero();
            assertThat(node.terminate()).isTrue();
            node.restart();
            assertThat(TestHttp.get(node.eurekaUrl() + "apps/").status()).isEqualTo(200);
            assertThat(TestHttp.get(node.httpUrl() + "/api/v1/overview").status()).isEqualTo(401);
        }
    }
}
