package io.mainstay.it.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.cli.CliJson;
import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.JoinSettings;
import io.mainstay.testkit.NodeProcess;
import io.mainstay.testkit.ReservedPorts;
import io.mainstay.testkit.TestHttp;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// Only three nodes store queues, however quickly the others join and when one is replaced.
@EnabledIfSystemProperty(named = "mainstay.long", matches = "true")
@ExtendWith(ClusterPermit.class)
class SixNodesTest {

    private static final Duration TIMEOUT = Duration.ofMinutes(5);

    @TempDir Path directory;

    private final List<NodeProcess> nodes = new ArrayList<>();

    @AfterEach
    void stop() {
        nodes.forEach(NodeProcess::kill);
    }

    @Test
    void spareNodesStayEmptyAndOnlyOneReplacesANode() throws Exception {
        String seed = "127.0.0.1:" + ReservedPorts.reserve();
        for (int number = 1; number <= 6; number++) {
            List<String> settings = new ArrayList<>(List.of("node.id=n" + number));
            if (number > 1) {
                settings.add("peer.port=" + ReservedPorts.reserve());
                settings.addAll(List.of(JoinSettings.request(nodes.getFirst(), seed)));
            }
            nodes.add(
                    NodeProcess.start(
                            directory.resolve("n" + number), settings.toArray(String[]::new)));
        }
        awaitHealthy();
        assertThat(nodesWithReplicas()).containsExactly("n1", "n2", "n3");

        String replace = nodes.getFirst().httpUrl() + "/api/v1/cluster/nodes/n2/replaced";
        assertThat(TestHttp.call("PUT", replace, "{}").status()).isEqualTo(200);
        Conditions.await("the end of n2", TIMEOUT, () -> !nodes.get(1).process().isAlive());
        awaitHealthy();

        assertThat(nodesWithReplicas()).containsExactly("n1", "n3", "n4");
        assertThat(nodes.get(4).process().log()).doesNotContain("acquiring them on this node");
        assertThat(nodes.get(5).process().log()).doesNotContain("acquiring them on this node");
    }

    private void awaitHealthy() {
        Conditions.await(
                "a healthy cluster",
                TIMEOUT,
                () -> "HEALTHY".equals(CliJson.member(cluster(), "state")));
    }

    private List<Object> nodesWithReplicas() throws Exception {
        return CliJson.list(cluster(), "nodes").stream()
                .filter(node -> Boolean.TRUE.equals(CliJson.member(node, "copies")))
                .map(node -> (Object) CliJson.member(node, "name"))
                .toList();
    }

    private Object cluster() throws Exception {
        return CliJson.parse(TestHttp.get(nodes.getFirst().httpUrl() + "/api/v1/cluster").body());
    }
}
