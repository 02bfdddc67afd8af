package io.mainstay.it.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.it.CliRunner;
import io.mainstay.it.InProcessCli;
import io.mainstay.testkit.Conditions;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;

@Timeout(600)
class AnonymousClientsClusterTest {

    @Test
    void firstUserWarnsAboutTheClientsOfAnotherNode(@TempDir Path home) throws Exception {
        try (var cluster = TestCluster.embedded(home, 2);
                Socket redis = new Socket("127.0.0.1", cluster.node(2).redisPort())) {
            redis.getOutputStream()
                    .write("CLIENT SETNAME cart\r\n".getBytes(StandardCharsets.UTF_8));
            assertThat(redis.getInputStream().readNBytes(5)).asString().isEqualTo("+OK\r\n");

            var cli = new InProcessCli(Map.of("MAINSTAY_SERVER", cluster.node(1).httpUrl()));
            Conditions.await(
                    "the new node to respond to the first",
                    Duration.ofMinutes(1),
                    () -> cli.run("access", "show").err().isEmpty());

            CliRunner.Result created = cli.run("user", "create", "root");

            assertThat(created.exitCode()).as(created.err()).isZero();
            assertThat(created.err()).contains("will be rejected", "redis: cart (1)");
        }
    }

    @Test
    void firstUserWarnsAboutANodeThatDoesNotRespond(@TempDir Path home) throws Exception {
        try (var cluster = TestCluster.embedded(home, 2)) {
            // The second of two nodes has no vote.
            cluster.stop(2);
            var cli = new InProcessCli(Map.of("MAINSTAY_SERVER", cluster.node(1).httpUrl()));

            assertThat(cli.run("access", "show").err()).contains("incomplete");
            CliRunner.Result created = cli.run("user", "create", "root");

            assertThat(created.exitCode()).as(created.err()).isZero();
            assertThat(created.err()).contains("turns on authentication", "incomplete");
        }
    }
}
