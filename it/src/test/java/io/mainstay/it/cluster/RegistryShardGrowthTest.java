package io.mainstay.it.cluster;

import static io.mainstay.it.cluster.RegistryShardProbe.TIMEOUT;
import static io.mainstay.it.cluster.RegistryShardProbe.awaitSpread;
import static io.mainstay.it.cluster.RegistryShardProbe.count;
import static io.mainstay.it.cluster.RegistryShardProbe.metric;
import static io.mainstay.it.cluster.RegistryShardProbe.register;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.client.ClientOptions;
import io.mainstay.client.Instance;
import io.mainstay.client.MainstayClient;
import io.mainstay.client.Subscription;
import io.mainstay.it.EurekaTestClient;
import io.mainstay.it.nacos.NacosClientVersion;
import io.mainstay.it.nacos.NamingApi;
import io.mainstay.it.nacos.NamingWatcher;
import io.mainstay.it.nacos.StockNacosClient;
import io.mainstay.platform.sim.LongTest;
import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.NodeProcess;
import io.mainstay.testkit.TestNode;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;

/// Grows a cluster from three nodes to six under stock clients, and kills nodes while slots move.
@Timeout(900)
@LongTest
@Tag("registry-shards")
class RegistryShardGrowthTest {
    private static final int SERVICES = 60;

    @Test
    void noInstanceIsEvictedAndNoSubscriberSeesAnEmptyList(@TempDir Path directory)
            throws Exception {
        try (var cluster =
                TestCluster.processes(
                        directory,
                        3,
                        "groups.data=2",
                        "registry.protection.enabled=false",
                        "registry.probe.enabled=false")) {
            cluster.awaitBalanced();
            assertThat(metric(cluster.node(1), "shards")).isZero();
            ClientOptions options =
                    ClientOptions.builder()
                            .addresses(
                                    cluster.nodes().stream()
                                            .map(node -> "127.0.0.1:" + node.grpcPort())
                                            .toArray(String[]::new))
                            .build();
            try (var owner = MainstayClient.connect(options);
                    var reader = MainstayClient.connect(options);
                    var eureka =
                            new NetflixEurekaClient(
                                    "netflix-1",
                                    cluster.nodes().stream().map(TestNode::eurekaUrl).toList(),
                                    15,
                                    Set.of("netflix-1", "i0", "i1"));
                    var nacos =
                            StockNacosClient.naming(
                                    List.of(NacosClientVersion.values()).getLast(),
                                    cluster.nodes().stream()
                                            .map(TestNode::nacosAddress)
                                            .collect(Collectors.joining(",")))) {
                Set<String> emptied = ConcurrentHashMap.newKeySet();
                List<Subscription> subscriptions = new ArrayList<>();
                for (int i = 0; i < SERVICES; i++) {
                    String service = "s" + i;
                    owner.register(Instance.of(service, "i" + i, "127.0.0.1", 8080).build());
                    Subscription subscription = reader.subscribe(service);
                    Conditions.await(
                            service, TIMEOUT, () -> subscription.view().instances().size() == 1);
                    subscription.onChange(
                            view -> {
                                if (view.instances().isEmpty()) {
                                    emptied.add(service);
                                }
                            });
                    subscriptions.add(subscription);
                }
                nacos.call("registerInstance", "nacos", NamingApi.IP, 1);
                NamingWatcher watcher = new NamingWatcher(nacos, "nacos");
                watcher.awaitPorts(1);

                for (int victim = 1; victim <= 3; victim++) {
                    NodeProcess joined = cluster.join();
                    int shardsBefore = victim == 1 ? 0 : 2 * (victim + 2);
                    Conditions.await(
                            "the first slots of a new shard",
                            TIMEOUT,
                            () -> metric(joined, "shards") > shardsBefore);
                    NodeProcess killed = cluster.node(victim == 2 ? 4 : cluster.leader("meta"));
                    killed.kill();
                    killed.restart();
                }
                awaitSpread(cluster, 12);

                for (int i = 0; i < SERVICES; i++) {
                    assertThat(
                                    new EurekaTestClient(cluster.node(1 + i % 6).eurekaUrl())
                                            .register("S" + i, "second", 900))
                            .isEqualTo(204);
                }
                Conditions.await(
                        "all pushes",
                        TIMEOUT,
                        () ->
                                subscriptions.stream()
                                        .allMatch(each -> each.view().instances().size() == 2));
                register(cluster.node(6), "nacos", 2, "");
                watcher.awaitPorts(1, 2);
                assertThat(emptied).isEmpty();
                assertThat(watcher.history()).allMatch(ports -> ports.contains(1));
                assertThat(eureka.violations()).isEmpty();
                for (NodeProcess node : cluster.nodes()) {
                    Conditions.await(
                            "the whole namespace",
                            TIMEOUT,
                            () -> count(node, "") == 2 * SERVICES + 3);
                    assertThat(node.process().log()).doesNotContain("expired; evicting");
                }
            }
        }
    }
}
