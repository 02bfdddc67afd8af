package io.mainstay.it;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.platform.sim.LongTest;
import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.TestHttp;
import io.mainstay.testkit.TestNode;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;

/// Runs CLI commands against a real node as a user or a script would, each in its own process.
@Tag("cluster")
class CommandsTest {

    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final int NOT_FOUND = 5;
    private static final int CONFLICT = 6;
    private static final int INTERRUPTED = 130;

    @TempDir static Path directory;

    @SuppressWarnings("NullAway.Init")
    private static TestNode node;

    @BeforeAll
    static void setUp() {
        node = EmbeddedNode.start(directory.resolve("node"));
    }

    @AfterAll
    static void tearDown() {
        if (node != null) {
            node.close();
        }
    }

    private static Map<String, String> environment() {
        return Map.of("MAINSTAY_SERVER", node.httpUrl(), "XDG_CONFIG_HOME", directory.toString());
    }

    private static String get(String path) throws Exception {
        return TestHttp.call("GET", node.httpUrl() + "/api/v1/" + path, "").body();
    }

    @Test
    @LongTest
    void standardInputBecomesMessagesInTheirOrder() throws Exception {
        CliRunner program = new CliRunner(directory);
        assertThat(program.run(environment(), "queue", "create", "lines").exitCode()).isZero();
        Path input = directory.resolve("input.txt");
        StringBuilder lines = new StringBuilder();
        for (int i = 0; i < 1_200; i++) {
            lines.append("m").append(i).append('\n');
        }
        Files.writeString(input, lines);
        CliRunner.Result ended =
                program.start(environment(), input, "publish", "lines", "--lines").await();
        assertThat(ended.out()).isEqualTo("published 1200 messages\n");
        assertThat(get("messaging/queues/lines")).contains("\"ready\":1200");
        assertThat(get("messaging/queues/lines/messages?find=m1199")).contains("\"position\":1200");
    }

    @Test
    @LongTest
    void savedServerIsSelectedByName() throws Exception {
        CliRunner program = new CliRunner(directory);
        Map<String, String> noServer = Map.of("XDG_CONFIG_HOME", directory.toString());
        String url = node.httpUrl();
        assertThat(
                        program.run(noServer, "server", "save", "mine", "--server", url, "--use")
                                .exitCode())
                .isZero();
        assertThat(program.run(noServer, "queue", "list").exitCode()).isZero();
        assertThat(program.run(noServer, "queue", "list", "--server", "mine").exitCode()).isZero();
        assertThat(program.run(noServer, "server", "list").out()).contains("mine", url);
        assertThat(program.run(noServer, "server", "create", "mine", "--server", url).exitCode())
                .isEqualTo(CONFLICT);
        assertThat(program.run(noServer, "server", "save", "mine", "--server", url).exitCode())
                .isZero();
        String moved = "http://localhost:" + URI.create(url).getPort();
        assertThat(program.run(noServer, "server", "update", "mine", "--server", moved).out())
                .contains(moved);
        // MAINSTAY_SERVER does not replace the saved address.
        assertThat(program.run(environment(), "server", "update", "mine", "--ca=").out())
                .contains(moved);
        assertThat(program.run(noServer, "server", "remove", "mine").exitCode()).isZero();
        assertThat(program.run(noServer, "server", "update", "mine", "--server", url).exitCode())
                .isEqualTo(NOT_FOUND);
    }

    @Test
    @LongTest
    void controlCStopsTailSilentlyAndDeletesItsQueue() throws Exception {
        CliRunner.RunningCommand tail =
                new CliRunner(directory).start(environment(), null, "tail", "amq.topic");
        Conditions.await(
                "the tail's queue",
                TIMEOUT,
                () -> get("messaging/bindings").contains("mainstay.tail."));
        TestHttp.call(
                "POST",
                node.httpUrl() + "/api/v1/messaging/publish",
                "{\"exchange\":\"amq.topic\",\"routingKey\":\"a.b\",\"payload\":\"hello\"}");
        Conditions.await("the message", TIMEOUT, () -> tail.out().contains("amq.topic a.b hello"));
        tail.interrupt();
        CliRunner.Result ended = tail.await();
        assertThat(ended.exitCode()).isEqualTo(INTERRUPTED);
        assertThat(ended.err()).isEmpty();
        Conditions.await(
                "the end of its queue",
                TIMEOUT,
                () -> !get("messaging/queues").contains("mainstay.tail."));
    }

    @Test
    @LongTest
    void controlCStopsWatchSilently() throws Exception {
        CliRunner.RunningCommand watch =
                new CliRunner(directory).start(environment(), null, "registry", "watch");
        Conditions.await(
                "a change",
                TIMEOUT,
                () -> {
                    TestHttp.call(
                            "PUT",
                            node.httpUrl()
                                    + "/api/v1/registry/instances/orders/o-"
                                    + System.nanoTime(),
                            "{\"host\":\"h\",\"port\":1}");
                    return watch.out().contains(" ADDED ORDERS o-");
                });
        watch.interrupt();
        CliRunner.Result ended = watch.await();
        assertThat(ended.exitCode()).isEqualTo(INTERRUPTED);
        assertThat(ended.err()).isEmpty();
        assertThat(ended.out())
                .matches("(?s)\\d{4}-\\d\\d-\\d\\d \\d\\d:\\d\\d:\\d\\d ADDED ORDERS .*");
    }
}
