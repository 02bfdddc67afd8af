package io.mainstay.it;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.platform.sim.LongTest;
import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.NodeProcess;
import io.mainstay.testkit.ReservedPorts;
import io.mainstay.testkit.TestHttp;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Grows one node into a cluster of three with the join commands that it prints. Any one node may
/// then fail.
@LongTest
@Tag("demo")
class ThreeNodesTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(120);
    private static final int LEASE_SECONDS = 3_600;
    private static final Pattern LINE =
            Pattern.compile("mainstay start --join (127\\.0\\.0\\.1:\\d+) --token ([\\w-]+)");

    @TempDir Path directory;

    private final List<NodeProcess> nodes = new ArrayList<>();

    @AfterEach
    void tearDown() {
        nodes.forEach(NodeProcess::close);
    }

    private NodeProcess start(String name, String... more) {
        List<String> settings = new ArrayList<>(List.of(more));
        settings.add("node.id=" + name);
        settings.add("peer.port=" + ReservedPorts.reserve());
        nodes.add(NodeProcess.start(directory.resolve(name), settings.toArray(String[]::new)));
        return nodes.getLast();
    }

    private CliRunner.Result runCli(NodeProcess node, String... command) throws Exception {
        return new CliRunner(directory).run(Map.of("MAINSTAY_SERVER", node.httpUrl()), command);
    }

    private static EurekaTestClient eureka(NodeProcess node) {
        return new EurekaTestClient(node.eurekaUrl());
    }

    private static void awaitRegistered(NodeProcess node, String... ids) {
        Conditions.await(
                String.join(", ", ids),
                TIMEOUT,
                () -> eureka(node).ids().containsAll(List.of(ids)));
    }

    private NodeProcess join(NodeProcess member, String name) throws Exception {
        CliRunner.Result invited = runCli(member, "cluster", "invite", "--address", "127.0.0.1");
        Matcher line = LINE.matcher(invited.out());
        assertThat(line.find()).as(invited.toString()).isTrue();
        return start(name, "cluster.join=" + line.group(1), "cluster.token=" + line.group(2));
    }

    private static int quorumCheckStatus(NodeProcess node) throws Exception {
        String url =
                "http://localhost:"
                        + node.managementPort()
                        + "/api/health/checks/node-is-quorum-critical";
        String guest =
                Base64.getEncoder().encodeToString("guest:guest".getBytes(StandardCharsets.UTF_8));
        return TestHttp.call("GET", url, "", "application/json", "Authorization", "Basic " + guest)
                .status();
    }

    @Test
    void nodesJoinWithThePrintedCommandsAndAnyOneMayFail() throws Exception {
        NodeProcess one = start("one");
        assertThat(eureka(one).register("ORDERS", "before", LEASE_SECONDS)).isEqualTo(204);
        assertThat(runCli(one, "cluster", "may-stop", "one").exitCode()).isEqualTo(1);

        assertThat(quorumCheckStatus(one)).isEqualTo(200);

        NodeProcess two = join(one, "two");
        awaitRegistered(two, "before");
        Conditions.await(
                "the audited outcome",
                TIMEOUT,
                () -> one.process().log().contains("at 127.0.0.1 by anonymous: done"));
        NodeProcess three = join(one, "three");
        awaitRegistered(three, "before");
        assertThat(eureka(three).register("ORDERS", "at-three", LEASE_SECONDS)).isEqualTo(204);
        awaitRegistered(one, "before", "at-three");
        Conditions.await(
                "three voters",
                TIMEOUT,
                () ->
                        runCli(two, "cluster", "status")
                                .out()
                                .startsWith("Any one node may be lost"));
        Conditions.await(
                "replicas that have caught up",
                TIMEOUT,
                () -> runCli(two, "cluster", "may-stop", "one").exitCode() == 0);

        Conditions.await("a passing quorum check", TIMEOUT, () -> quorumCheckStatus(two) == 200);

        one.kill();
        Conditions.await(
                "a registration without the first node",
                TIMEOUT,
                () -> eureka(two).register("ORDERS", "without-one", LEASE_SECONDS) == 204);
        awaitRegistered(three, "before", "at-three", "without-one");
        assertThat(runCli(three, "cluster", "may-stop", "two").out())
                .contains("one is unreachable");
        assertThat(quorumCheckStatus(two)).isEqualTo(503);
        Conditions.await(
                "word of the node that is away",
                TIMEOUT,
                () -> runCli(three, "status").out().contains("Node one is unreachable"));

        one.restart();
        awaitRegistered(one, "before", "at-three", "without-one");
        // After the first join, the same command line is an ordinary start.
        assertThat(two.terminate()).isTrue();
        two.restart();
        awaitRegistered(two, "before", "at-three", "without-one");
    }
}
