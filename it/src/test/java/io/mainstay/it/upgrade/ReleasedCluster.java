package io.mainstay.it.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.GetResponse;
import com.rabbitmq.client.MessageProperties;

import io.mainstay.it.cluster.TestCluster;
import io.mainstay.testkit.JavaProcess;
import io.mainstay.testkit.network.TestHost;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// The checked-in data directories of a release's three nodes. Beyond [ReleasedData], each node has a
/// queue in its `single` group, and an old backlog has outlived the journal's tail. The third node
/// stopped before the rest was written, so it needs the leaders' snapshots.
final class ReleasedCluster {

    static final String ARCHIVE = "cluster.zip.gz";
    static final String BACKLOG = "backlog";

    private static final int MESSAGES = 50;

    /// The listeners are named, because a directory of 0.2.0 leaves them closed.
    static final String[] SETTINGS =
            Stream.concat(
                            ReleasedData.SETTINGS.stream()
                                    .filter(each -> !each.startsWith("groups.")),
                            Stream.of("nacos", "redis", "rocketmq", "openwire", "mqtt")
                                    .map(listener -> listener + ".enabled=true"))
                    .toArray(String[]::new);

    private ReleasedCluster() {}

    /// The peer addresses are stored, so they are fixed. No other test uses these loopback addresses.
    static List<TestHost> hosts(Release release) {
        return IntStream.rangeClosed(1, 3)
                .mapToObj(
                        node ->
                                new TestHost(
                                        JavaProcess.sameJava(),
                                        List.of(),
                                        "127.0.0.1",
                                        "127.77.%d.%d:7077".formatted(release.formatLevel(), node)))
                .toList();
    }

    static String singleQueue(int index) {
        return "single-" + TestCluster.THREE_NAMES.get(index);
    }

    static void fill(Connection connection, String queue, Map<String, Object> arguments)
            throws Exception {
        Channel channel = connection.createChannel();
        channel.confirmSelect();
        channel.queueDeclare(queue, true, false, false, arguments);
        for (String body : bodies(queue)) {
            channel.basicPublish(
                    "",
                    queue,
                    MessageProperties.PERSISTENT_BASIC,
                    body.getBytes(StandardCharsets.UTF_8));
        }
        channel.waitForConfirmsOrDie(NodeClients.DEADLINE.toMillis());
    }

    static void verifyQueues(NodeClients clients) throws Exception {
        try (Connection connection = clients.amqp()) {
            Channel channel = connection.createChannel();
            for (String queue : List.of(singleQueue(0), singleQueue(1), singleQueue(2), BACKLOG)) {
                List<String> found = new ArrayList<>();
                while (channel.basicGet(queue, true) instanceof GetResponse message) {
                    found.add(new String(message.getBody(), StandardCharsets.UTF_8));
                }
                assertThat(found).isEqualTo(bodies(queue));
            }
        }
    }

    private static List<String> bodies(String queue) {
        return IntStream.range(0, MESSAGES).mapToObj(number -> queue + " " + number).toList();
    }
}
