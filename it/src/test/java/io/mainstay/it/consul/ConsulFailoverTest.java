package io.mainstay.it.consul;

import static io.mainstay.it.consul.ConsulClient.await;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.it.EmbeddedNode;
import io.mainstay.it.cluster.RegistryShardProbe;
import io.mainstay.it.cluster.TestCluster;
import io.mainstay.it.consul.ConsulClient.Reply;
import io.mainstay.platform.sim.LongTest;
import io.mainstay.testkit.NodeProcess;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

@LongTest
class ConsulFailoverTest {
    private static final String PROBED = "{'Name':'probed','Check':{'HTTP':'%s','Interval':'1s'}}";
    @TempDir Path directory;

    @Test
    void stateAndChecksSurviveAKill() throws Exception {
        try (CheckTarget target = new CheckTarget();
                NodeProcess node = NodeProcess.start(directory, ConsulClient.ENABLED)) {
            ConsulClient consul = new ConsulClient(node);
            consul.register(PROBED, target.url());
            consul.awaitCheck("probed", "passing", "");
            String session = consul.session("{'TTL':'1m'}");
            consul.acquire("lock", session);
            Reply lock = consul.get("kv/lock");
            consul.register("{'Name':'ttl','Check':{'TTL':'3s','Status':'passing'}}");
            node.kill();
            target.status = 500;
            node.restart();

            assertThat(consul.get("kv/lock")).isEqualTo(lock);
            consul.put("session/renew/" + session, "");
            consul.awaitCheck("probed", "critical", "500");
            consul.awaitCheck("ttl", "critical", "TTL expired");
        }
    }

    @Test
    void everyNodeServesThroughFailovers() throws Exception {
        try (CheckTarget target = new CheckTarget();
                TestCluster<NodeProcess> cluster =
                        TestCluster.threeVoters(directory, ConsulClient.ENABLED)) {
            List<ConsulClient> clients = cluster.nodes().stream().map(ConsulClient::new).toList();
            clients.getFirst().register(PROBED, target.url());
            clients.getFirst().register("{'Name':'ttl','Check':{'TTL':'2m','Status':'passing'}}");
            String session = clients.getLast().session("{'TTL':'2m','Checks':['service:ttl']}");
            assertThat(clients.getFirst().acquire("lock", session)).isTrue();
            assertIndexesAreValidEverywhere(clients);
            for (int i = 0; i < 3; i++) {
                ConsulClient survivor = clients.get((i + 1) % 3);
                cluster.nodes().get(i).kill();
                target.status = 500 + i;
                survivor.awaitCheck("probed", "critical", ": " + target.status);
                await(
                        "a heartbeat",
                        () -> survivor.put("agent/check/pass/service:ttl", "").status() == 200);
                await(
                        "a renewal",
                        () -> survivor.put("session/renew/" + session, "").status() == 200);
                assertThat(survivor.get("kv/lock").each("/Session")).containsExactly(session);
                cluster.nodes().get(i).restart();
            }

            ConsulClient last = clients.getFirst();
            var waiting = last.block("kv/lock", last.get("kv/lock").index());
            ConsulClient.awaitHeld(cluster.nodes().getFirst(), 1);
            cluster.nodes().subList(1, 3).forEach(NodeProcess::kill);
            assertThat(waiting.join().status()).isEqualTo(500);
            assertThat(last.call("GET", "health/service/ttl", "").status()).isEqualTo(500);
            assertThat(last.get("health/service/ttl?stale&passing").json()).hasSize(1);
            assertThat(last.get("kv/lock?stale").json()).hasSize(1);
        }
    }

    @Test
    void shardedRegistryServesAtEveryNode() throws Exception {
        try (CheckTarget target = new CheckTarget();
                TestCluster<EmbeddedNode> cluster =
                        TestCluster.embedded(directory, 4, ConsulClient.ENABLED)) {
            List<ConsulClient> clients = cluster.nodes().stream().map(ConsulClient::new).toList();
            RegistryShardProbe.awaitSpread(cluster, 8);
            clients.getLast().register(PROBED, target.url());
            assertIndexesAreValidEverywhere(clients);
            clients.forEach(client -> client.awaitCheck("probed", "passing", ""));
        }
    }

    /// Takes an index from one node, writes at the second, and waits at the third.
    private static void assertIndexesAreValidEverywhere(List<ConsulClient> nodes) {
        List<ConsulClient> clients =
                new ArrayList<>(
                        nodes.stream()
                                .map(client -> client.with("X-Consul-Namespace", "watched"))
                                .toList());
        for (int i = 0; i < 16; i++) {
            String query = i % 2 == 0 ? "health/service/s" + i : "health/state/any";
            for (String write :
                    List.of(
                            "service/register",
                            "check/pass/service:s" + i,
                            "service/deregister/s" + i)) {
                Collections.rotate(clients, 1);
                Reply before = clients.get(0).get(query);
                var waiting = clients.get(2).block(query, before.index());
                clients.get(1)
                        .put(
                                "agent/" + write,
                                write.endsWith("/register")
                                        ? "{'Name':'s%d','Check':{'TTL':'1h'}}".formatted(i)
                                        : "");
                for (Reply after :
                        List.of(
                                waiting.join(),
                                clients.getLast().block(query, before.index()).join())) {
                    assertThat(after.body()).as(write).isNotEqualTo(before.body());
                    assertThat(after.index())
                            .as("%s after %s", query, write)
                            .isGreaterThan(before.index());
                }
            }
        }
    }
}
