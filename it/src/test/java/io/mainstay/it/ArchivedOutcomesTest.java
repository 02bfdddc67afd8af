package io.mainstay.it;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.server.Main;
import io.mainstay.server.node.ServerNode;
import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.TestHttp;
import io.mainstay.testkit.TestNode;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;

/// Tests that dtm's gids stay known beyond `transactions.keep`.
@Tag("transactions")
class ArchivedOutcomesTest {
    private static final int WORKFLOWS = 300;

    /// Long, so that few transactions fill blocks.
    private static final String RESULT = "€".repeat(4_000);

    @TempDir Path directory;

    @Test
    void outcomesSurviveARestartAndARestore() throws Exception {
        Path home = directory.resolve("original");
        String backup = directory.resolve("node.backup").toString();
        try (TestNode node = EmbeddedNode.start(home, "transactions.keep=100")) {
            for (int i = 0; i < WORKFLOWS; i++) {
                post(node, "prepareWorkflow", i);
                assertThat(post(node, "submit", i)).contains("SUCCESS");
            }
            Conditions.await(
                    "the block files",
                    Duration.ofMinutes(1),
                    () -> Files.exists(home.resolve("data/outcomes")));
            assertRemembered(node);
        }
        try (TestNode node = EmbeddedNode.start(home)) {
            assertRemembered(node);
            run("backup", backup, "--server", node.httpUrl());
        }
        run("restore", backup, "--data", directory.resolve("copy/data").toString());
        try (TestNode node = EmbeddedNode.start(directory.resolve("copy"))) {
            assertRemembered(node);
        }
    }

    private static void assertRemembered(TestNode node) throws Exception {
        for (int i = 0; i < WORKFLOWS; i += 10) {
            assertThat(post(node, "prepareWorkflow", i)).contains("\"succeed\"", RESULT);
            assertThat(TestHttp.get(node.httpUrl() + "/api/v1/transactions/g" + i).body())
                    .contains("succeeded");
        }
    }

    private static String post(TestNode node, String operation, int number) throws Exception {
        String body =
                """
   {"gid":"g%d","trans_type":"workflow","query_prepared":"%s/resume",
    "custom_data":"{\\"name\\":\\"order\\"}",
    "req_extra":{"status":"succeed","result":"%s"}}
   """
                        .formatted(number, node.httpUrl(), RESULT);
        return TestHttp.call(
                        "POST",
                        "http://127.0.0.1:" + node.dtmPort() + "/api/dtmsvr/" + operation,
                        body)
                .body();
    }

    private static void run(String... arguments) {
        assertThat(Main.commandLine(ServerNode::start).execute(arguments)).isZero();
    }
}
