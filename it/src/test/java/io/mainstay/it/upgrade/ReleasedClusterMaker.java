package io.mainstay.it.upgrade;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;
import com.rabbitmq.client.MessageProperties;

import io.mainstay.it.cluster.TestCluster;
import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.NodeProcess;

import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Properties;

/// Writes the files of [ReleasedCluster]. Runs only when it is named, like [ReleasedDataMaker].
@EnabledIfSystemProperty(named = "mainstay.record-release", matches = "true")
class ReleasedClusterMaker {

    /// More than twice the journal's tail.
    private static final int PASSING_MEBIBYTES = 200;

    @TempDir Path home;

    @ParameterizedTest
    @EnumSource(names = {"V0_2_0", "V0_3_0"})
    void write(Release release) throws Exception {
        Properties facts = new Properties();
        facts.put(NodeClients.WRITTEN_MS, Long.toString(System.currentTimeMillis()));
        // Only 0.2.0 creates queues in `single` groups.
        try (TestCluster<NodeProcess> cluster =
                TestCluster.threeVoters(
                        Release.V0_2_0.classpath(),
                        home,
                        ReleasedCluster.hosts(release),
                        _ -> ReleasedDataMaker.QUICK_PARKING,
                        ReleasedCluster.SETTINGS)) {
            for (int i = 0; i < 3; i++) {
                ConnectionFactory guest = new ConnectionFactory();
                guest.setPort(cluster.nodes().get(i).amqpPort());
                try (Connection connection = guest.newConnection()) {
                    ReleasedCluster.fill(
                            connection, ReleasedCluster.singleQueue(i), Map.of("x-copies", 1));
                }
            }
            if (release != Release.V0_2_0) {
                upgrade(cluster, release);
            }
            NodeClients clients = new NodeClients(cluster.node(1), facts);
            ReleasedData.createAdministrator(clients);
            cluster.node(3).terminate();

            ReleasedData.write(release, clients, ReleasedData.SNAPSHOT);
            try (Connection connection = clients.amqp()) {
                ReleasedCluster.fill(connection, ReleasedCluster.BACKLOG, Map.of());
                passMessages(connection.createChannel());
            }
            Thread.sleep(ReleasedDataMaker.SNAPSHOT_INTERVAL);
            ReleasedData.write(release, clients, ReleasedData.TAIL);
        }
        Path kept = Files.createDirectories(home.resolve("kept"));
        for (String name : TestCluster.THREE_NAMES) {
            Files.move(
                    home.resolve(name + "/data"),
                    Files.createDirectories(kept.resolve(name)).resolve("data"));
        }
        try (Writer out = Files.newBufferedWriter(kept.resolve("facts.properties"))) {
            facts.store(out, null);
        }
        DirectoryArchive.write(
                kept, Path.of("src/test/resources" + release.resource(ReleasedCluster.ARCHIVE)));
    }

    private static void upgrade(TestCluster<NodeProcess> cluster, Release release)
            throws Exception {
        String classpath = release.classpath();
        for (NodeProcess node : cluster.nodes()) {
            cluster.awaitHealth();
            node.terminate();
            node.restart(classpath);
        }
        Conditions.await(
                "the finalized upgrade",
                NodeClients.DEADLINE,
                () -> cluster.call("POST", "/finalize", "{}").status() == 200);
        cluster.awaitBalanced();
    }

    private static void passMessages(Channel channel) throws Exception {
        channel.confirmSelect();
        channel.queueDeclare("passing", true, false, false, Map.of("x-max-length", 1));
        for (int i = 0; i < 2 * PASSING_MEBIBYTES; i++) {
            channel.basicPublish(
                    "", "passing", MessageProperties.PERSISTENT_BASIC, new byte[512 << 10]);
            channel.waitForConfirmsOrDie(NodeClients.DEADLINE.toMillis());
        }
    }
}
