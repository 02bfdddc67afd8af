package io.mainstay.it.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.it.nacos.NacosClientVersion;
import io.mainstay.it.nacos.NacosScriptClient;
import io.mainstay.platform.sim.LongTest;
import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.NodeProcess;
import io.mainstay.testkit.TestHttp;
import io.mainstay.testkit.network.ProxiedNetwork;
import io.mainstay.testkit.network.TestNetwork;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.List;

/// Kills and isolates each of three nodes, and stops one, under stock clients of every version.
@LongTest
@Tag("nacos")
class NacosConfigFaultsTest {
    private static final String GET = "GET /v1/cs/configs?group=G&dataId=";

    @Test
    void listenersFollowEveryFailover(@TempDir Path directory) throws Exception {
        try (TestNetwork network = new ProxiedNetwork(3, directory);
                TestCluster<NodeProcess> cluster =
                        TestCluster.threeVoters(directory, network.hosts())) {
            List<NodeProcess> nodes = cluster.nodes();
            try (NacosWorkload load =
                    new NacosWorkload(nodes, List.of(NacosClientVersion.values()))) {
                load.start();
                load.awaitProgress();
                for (NodeProcess node : nodes) {
                    node.kill();
                    restartAfterFailover(cluster, node, load);
                }
                assertThat(nodes.getFirst().terminate()).isTrue();
                restartAfterFailover(cluster, nodes.getFirst(), load);
                for (int i = 0; i < nodes.size(); i++) {
                    isolate(network, i);
                    load.awaitProgress();
                    load.awaitListeners();
                    script(nodes.get(i)).ok(GET + "counter");
                    assertThat(script(nodes.get(i)).send(GET + "missing").status()).isEqualTo(503);
                    network.heal();
                    cluster.awaitHealth();
                }
                load.stop();
                load.verify();
            }
            assertTokenIsValidOnAll(nodes);
        }
    }

    private static NacosScriptClient script(NodeProcess node) {
        return new NacosScriptClient(node.nacosAddress());
    }

    private static void isolate(TestNetwork network, int node) throws Exception {
        for (int other : List.of((node + 1) % 3, (node + 2) % 3)) {
            network.cut(node, other);
            network.cut(other, node);
        }
    }

    private static void restartAfterFailover(
            TestCluster<NodeProcess> cluster, NodeProcess node, NacosWorkload load) {
        load.awaitProgress();
        load.awaitListeners();
        node.restart();
        cluster.awaitHealth();
    }

    private static void assertTokenIsValidOnAll(List<NodeProcess> nodes) throws Exception {
        TestHttp.call(
                "PUT",
                nodes.getFirst().httpUrl() + "/api/v1/users/root",
                "{\"role\":\"ADMIN\",\"password\":\"a-long-password\"}",
                "application/json");
        String token =
                script(nodes.getFirst())
                        .ok("POST /v1/auth/login username=root&password=a-long-password")
                        .json()
                        .path("accessToken")
                        .asString();
        for (NodeProcess node : nodes) {
            Conditions.await(
                    "a required login",
                    Workload.DEADLINE,
                    () -> script(node).send(GET + "counter").status() == 403);
            Conditions.await(
                    "an accepted token",
                    Workload.DEADLINE,
                    () -> script(node).send(GET + "counter", "accessToken", token).status() == 200);
        }
    }
}
