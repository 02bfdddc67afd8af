package io.mainstay.it.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.it.nacos.NacosClientVersion;
import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.NodeProcess;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;

/// Clients of the registry, a queue, dtm, Seata, Nacos and Redis continue when one node of three is killed. They
/// share one cluster, which is most of the cost. The fault tests of `--long` go further.
@ExtendWith(ClusterPermit.class)
class FailoverTest {
    private static final int MESSAGES_PER_SECOND = 20;

    @TempDir Path directory;

    @Test
    void nothingAcknowledgedIsLost() throws Exception {
        try (TestCluster<NodeProcess> cluster =
                        TestCluster.threeVoters(directory.resolve("cluster"));
                Workload sagas = new SagaWorkload(cluster.nodes());
                Workload seata = new SeataWorkload(directory, cluster.nodes());
                NacosWorkload nacos =
                        new NacosWorkload(
                                cluster.nodes(), Collections.nCopies(4, NacosClientVersion.V3));
                CheckedQueue queue =
                        new CheckedQueue(
                                "orders",
                                cluster.nodes().get(0).amqpPort(),
                                cluster.nodes().get(1).amqpPort(),
                                MESSAGES_PER_SECOND)) {
            List<NodeProcess> nodes = cluster.nodes();
            List<Workload> workloads = List.of(seata, sagas, nacos);
            for (Workload workload : workloads) {
                workload.start();
                workload.awaitProgress();
            }
            try (RollingDeploymentLoad registry = new RollingDeploymentLoad("SHOP", nodes);
                    RedisWorkload redis = new RedisWorkload(nodes, 1)) {
                redis.start(Duration.ofMillis(5));
                Conditions.await(
                        "a registration at each node",
                        Workload.DEADLINE,
                        () -> registry.registered().size() >= nodes.size());
                redis.awaitProgress();
                NodeProcess leader = cluster.queueLeader(queue.name);
                NodeProcess other = nodes.get((nodes.indexOf(leader) + 1) % nodes.size());
                queue.moveAwayFrom(leader.amqpPort(), other.amqpPort());

                leader.kill();

                long confirmed = queue.confirmed.get();
                Conditions.await(
                        "confirms from the queue's next leader",
                        Workload.DEADLINE,
                        () -> queue.confirmed.get() > confirmed + MESSAGES_PER_SECOND);
                redis.awaitProgress();
                redis.stop();
                queue.stopAndDrain();
                assertThat(queue.violations).isEmpty();
                try (HeartbeatingClient late =
                        new HeartbeatingClient("LATE", "late", 60, nodes, nodes.indexOf(leader))) {
                    Conditions.await(
                            "a registration after the kill", Workload.DEADLINE, late::isRegistered);
                }
                for (Workload workload : workloads.reversed()) {
                    workload.awaitProgress();
                    workload.stop();
                }

                nacos.awaitListeners();
                leader.restart();
                cluster.awaitHealth();
                redis.verify();
                RollingUpgradeTest.awaitRegisteredOnAll(nodes, registry.registered());
                assertThat(registry.violations()).isEmpty();
            }
            for (Workload workload : workloads) {
                workload.verify();
            }
        }
    }
}
