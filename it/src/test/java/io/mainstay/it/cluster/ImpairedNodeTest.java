package io.mainstay.it.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;

import io.mainstay.cli.CliJson;
import io.mainstay.platform.sim.LongTest;
import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.JavaProcess;
import io.mainstay.testkit.NodeProcess;
import io.mainstay.testkit.ReservedPorts;
import io.mainstay.testkit.TestHttp;
import io.mainstay.testkit.network.TestHost;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

import redis.clients.jedis.Jedis;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;

/// Tests a three-node cluster in which one node is low on disk or very slow. The other two must
/// lead and serve, and all nodes must report the problem.
@LongTest
@ExtendWith(ClusterPermit.class)
@Tag("cluster-damage")
class ImpairedNodeTest {

    private static final Duration TIMEOUT = Duration.ofSeconds(180);

    @TempDir Path directory;

    @Test
    void nodeWithLowDiskHandsOverAndTheOthersServe() throws Exception {
        assumeTrue(SmallDisk.isPossible(), "a tmpfs in a mount namespace (unshare)");
        SmallDisk disk = new SmallDisk(directory.resolve("one"));
        List<TestHost> hosts = List.of(disk.host(), TestHost.local(), TestHost.local());
        try (disk;
                TestCluster<NodeProcess> cluster =
                        TestCluster.threeVoters(directory, hosts, SmallDisk.SETTINGS)) {
            NodeProcess one = cluster.nodes().get(0);
            NodeProcess two = cluster.nodes().get(1);
            NodeProcess three = cluster.nodes().get(2);
            assertBootstrapLogs(cluster);
            assertDelayedMessagesAreCountedEverywhere(cluster);
            assertThat(leads(two, "one")).isPositive();
            try (CheckedQueue queue =
                    new CheckedQueue("orders", two.amqpPort(), one.amqpPort(), 200)) {
                disk.fill();

                Conditions.await("the hand-over", TIMEOUT, () -> leads(two, "one") == 0);
                assertAllGroupsAcceptWrites(three);
                for (NodeProcess other : List.of(two, three)) {
                    awaitBody(other, "/api/v1/overview", "Node one is low on disk");
                    assertThat(get(other, "/api/v1/cluster"))
                            .contains("DEGRADED", "one is low on disk", "disk-low");
                    assertThat(management(other, "health/checks/alarms").body())
                            .contains("rabbit@one", "disk");
                    assertThat(management(other, "health/checks/local-alarms").statusCode())
                            .isEqualTo(200);
                }
                assertThat(leads(two, "one")).isZero();

                disk.free();
                cluster.awaitHealth();
                if (Boolean.getBoolean("mainstay.long")) {
                    Conditions.await("its share again", TIMEOUT, () -> leads(two, "one") > 0);
                }
                queue.stopAndDrain();
                assertThat(queue.violations).isEmpty();
            }
        }
    }

    /// A starved machine causes legitimate timeouts, and warnings outside the kernel.
    private static void assertBootstrapLogs(TestCluster<NodeProcess> cluster) {
        for (NodeProcess node : cluster.nodes()) {
            assertThat(node.process().log().lines())
                    .filteredOn(line -> line.matches(".*(WARN|ERROR).*mainstay\\.kernel\\..*"))
                    .filteredOn(line -> !line.matches("(?i).*(timed out|timeout|slower).*"))
                    .isEmpty();
        }
        assertThat(cluster.nodes().getFirst().process().log())
                .contains("two is now a voter in raft group")
                .doesNotContainPattern("node \\d is (now|no longer) a voter");
    }

    private static void assertDelayedMessagesAreCountedEverywhere(TestCluster<NodeProcess> cluster)
            throws Exception {
        try (Connection connection = connect(cluster.nodes().getFirst());
                Channel channel = connection.createChannel()) {
            channel.exchangeDeclare(
                    "later", "x-delayed-message", true, false, Map.of("x-delayed-type", "fanout"));
            channel.confirmSelect();
            AMQP.BasicProperties inAnHour =
                    new AMQP.BasicProperties.Builder()
                            .headers(Map.of("x-delay", 3_600_000))
                            .build();
            channel.basicPublish("later", "", inAnHour, new byte[1]);
            channel.waitForConfirmsOrDie(TIMEOUT.toMillis());
        }
        for (NodeProcess node : cluster.nodes()) {
            Conditions.await(
                    "messages_delayed at " + node.httpUrl(),
                    TIMEOUT,
                    () ->
                            management(node, "exchanges/%2F/later")
                                    .body()
                                    .contains("\"messages_delayed\":1"));
        }
    }

    /// Uses enough queues to cover all raft groups.
    private static void assertAllGroupsAcceptWrites(NodeProcess node) throws Exception {
        try (Connection connection = connect(node);
                Channel channel = connection.createChannel()) {
            channel.confirmSelect();
            for (int i = 0; i < 32; i++) {
                channel.queueDeclare("q" + i, true, false, false, null);
                channel.basicPublish("", "q" + i, null, new byte[1]);
            }
            channel.waitForConfirmsOrDie(TIMEOUT.toMillis());
        }
    }

    @Test
    void publishersAreBlockedWhileMostDisksAreLow() throws Exception {
        assumeTrue(SmallDisk.isPossible(), "a tmpfs in a mount namespace (unshare)");
        SmallDisk first = new SmallDisk(directory.resolve("one"));
        SmallDisk second = new SmallDisk(directory.resolve("two"));
        List<TestHost> hosts = List.of(first.host(), second.host(), TestHost.local());
        try (first;
                second;
                TestCluster<NodeProcess> cluster =
                        TestCluster.threeVoters(directory, hosts, SmallDisk.SETTINGS)) {
            NodeProcess three = cluster.nodes().get(2);
            List<String> events = new CopyOnWriteArrayList<>();
            // Left to die with the node, because closing a blocked connection would hang.
            Connection connection = connect(three);
            connection.addBlockedListener(events::add, () -> events.add("unblocked"));
            Channel channel = connection.createChannel();
            channel.queueDeclare("orders", true, false, false, null);
            channel.confirmSelect();

            first.fill();
            second.fill();
            Conditions.await(
                    "the alarm",
                    TIMEOUT,
                    () -> three.process().log().contains("Publishers are blocked"));
            awaitBody(three, "/api/v1/overview", "quorum-disk-low");
            channel.basicPublish("", "orders", null, new byte[1]);
            Conditions.await("connection.blocked", TIMEOUT, () -> events.contains("low on disk"));

            second.free();
            channel.waitForConfirmsOrDie(TIMEOUT.toMillis());
            assertThat(channel.messageCount("orders")).isEqualTo(1);
        }
    }

    @Test
    void nodeWithAFullDiskCatchesUpWhenSpaceIsFreed() throws Exception {
        assumeTrue(SmallDisk.isPossible(), "a tmpfs in a mount namespace (unshare)");
        SmallDisk disk = new SmallDisk(directory.resolve("one"));
        List<TestHost> hosts = List.of(disk.host(), TestHost.local(), TestHost.local());
        try (disk;
                TestCluster<NodeProcess> cluster =
                        TestCluster.threeVoters(directory, hosts, SmallDisk.SETTINGS)) {
            NodeProcess one = cluster.nodes().get(0);
            NodeProcess two = cluster.nodes().get(1);
            try (Jedis redis = new Jedis(one.address(), one.redisPort(), 60_000)) {
                redis.set("own", "old");
            }
            disk.exhaust();
            Conditions.await("the hand-over", TIMEOUT, () -> leads(two, "one") == 0);

            // More than the spare segments of its journal hold.
            List<QueueBacklog> published = new ArrayList<>();
            for (int i = 0; i < 2; i++) {
                published.add(new QueueBacklog(two.amqpPort()));
            }
            assertAllGroupsAcceptWrites(two);
            for (QueueBacklog each : published) {
                each.close();
            }
            assertServesCurrentState(one, two);
            one.kill();
            one.restart();
            assertServesCurrentState(one, two);
            assertThat(one.process().log()).contains("into memory only");
            disk.free();
            cluster.awaitHealth();
            // Catching up fills the disk again, which the health may not show yet.
            Conditions.await("space after the catch-up", TIMEOUT, disk::hasSpace);
            Conditions.await("its share again", TIMEOUT, () -> leads(two, "one") > 0);
            assertThat(one.process().log())
                    .contains("stores entries on this node again")
                    .doesNotContain("is fenced");
            one.kill();
            one.restart();
            try (Jedis redis = new Jedis(one.address(), one.redisPort(), 60_000)) {
                assertThat(redis.get("own")).isEqualTo("write");
            }
        }
    }

    private static void assertServesCurrentState(NodeProcess full, NodeProcess healthy)
            throws Exception {
        try (Jedis here = new Jedis(full.address(), full.redisPort(), 60_000);
                Jedis there = new Jedis(healthy.address(), healthy.redisPort(), 60_000)) {
            // Enough for snapshots, in commands that span several entries.
            for (int i = 0; i < 40; i++) {
                String value = (i + " ").repeat(1_000_000);
                there.set("large", value);
                assertThat(value.equals(here.get("large"))).isTrue();
            }
            here.set("own", "write");
            assertThat(there.get("own")).isEqualTo("write");
        }
        assertThat(full.process().log()).contains("stops storing entries");
        String nacos = "/nacos/v1/cs/configs?dataId=d&group=G";
        for (int i = 0; i < 40; i++) {
            String content = (i + "-").repeat(1_000);
            assertThat(
                            TestHttp.call(
                                            "POST",
                                            "http://"
                                                    + healthy.nacosAddress()
                                                    + nacos
                                                    + "&content="
                                                    + content,
                                            "")
                                    .body())
                    .isEqualTo("true");
            assertThat(TestHttp.get("http://" + full.nacosAddress() + nacos).body())
                    .isEqualTo(content);
        }
        TestHttp.call(
                "POST",
                "http://"
                        + healthy.nacosAddress()
                        + "/nacos/v1/ns/instance?serviceName=shop&ip=127.1.2.3&port=80",
                "");
        Conditions.await(
                "the instance",
                TIMEOUT,
                () -> TestHttp.get(full.eurekaUrl() + "apps").body().contains("127.1.2.3"));
    }

    @Test
    void slowNodeHandsOver() throws Exception {
        try (TestCluster<NodeProcess> cluster = TestCluster.threeVoters(directory)) {
            NodeProcess one = cluster.nodes().get(0);
            NodeProcess two = cluster.nodes().get(1);
            NodeProcess three = cluster.nodes().get(2);
            AtomicBoolean throttled = new AtomicBoolean(true);
            try (CheckedQueue queue =
                    new CheckedQueue("orders", two.amqpPort(), three.amqpPort(), 200)) {
                Thread throttle = Thread.ofPlatform().start(() -> throttle(one, throttled));
                try {
                    awaitBody(
                            two,
                            "/api/v1/overview",
                            "Node one is much slower than the other nodes");
                    Conditions.await("the hand-over", TIMEOUT, () -> leads(two, "one") == 0);
                } finally {
                    throttled.set(false);
                    throttle.join();
                }
                cluster.awaitHealth();
                Conditions.await("its share again", TIMEOUT, () -> leads(two, "one") > 0);
                queue.stopAndDrain();
                assertThat(queue.violations).isEmpty();
            }
        }
    }

    @Test
    void nodeWithAMemoryAlarmHandsOver() throws Exception {
        Path java = directory.resolve("java-with-low-watermark");
        Files.writeString(
                java,
                "#!/bin/sh\nexec '%s' \"$@\" -X amqp.memory-watermark-percent=10\n"
                        .formatted(JavaProcess.sameJava()));
        Files.setPosixFilePermissions(java, PosixFilePermissions.fromString("rwxr-xr-x"));
        TestHost small =
                new TestHost(
                        java,
                        List.of("-Xmx160m", "-Xmn80m", "-XX:MaxTenuringThreshold=0"),
                        "127.0.0.1",
                        "127.0.0.1:" + ReservedPorts.reserve());
        try (TestCluster<NodeProcess> cluster =
                TestCluster.threeVoters(
                        directory, List.of(small, TestHost.local(), TestHost.local()))) {
            NodeProcess two = cluster.nodes().get(1);

            awaitBody(two, "/api/v1/overview", "Node one is low on memory");
            Conditions.await("the hand-over", TIMEOUT, () -> leads(two, "one") == 0);

            assertThat(management(two, "health/checks/alarms").body())
                    .contains("rabbit@one", "memory");
            assertAllGroupsAcceptWrites(two);
        }
    }

    /// Each pause is too short for an election.
    private static void throttle(NodeProcess node, AtomicBoolean throttled) {
        try {
            while (throttled.get()) {
                node.process().pause();
                Thread.sleep(550);
                node.process().resume();
                Thread.sleep(200);
            }
        } catch (InterruptedException e) {
            node.process().resume();
        }
    }

    private static long leads(NodeProcess asked, String name) throws Exception {
        return CliJson.list(CliJson.parse(get(asked, "/api/v1/cluster")), "nodes").stream()
                .filter(node -> name.equals(CliJson.member(node, "name")))
                .mapToLong(node -> ((Number) CliJson.member(node, "leads")).longValue())
                .findFirst()
                .orElseThrow();
    }

    private static void awaitBody(NodeProcess node, String path, String text) {
        Conditions.await(text, TIMEOUT, () -> get(node, path).contains(text));
    }

    private static String get(NodeProcess node, String path) throws Exception {
        return TestHttp.get(node.httpUrl() + path).body();
    }

    private static HttpResponse<String> management(NodeProcess node, String path) throws Exception {
        HttpRequest request =
                HttpRequest.newBuilder(
                                URI.create(
                                        "http://127.0.0.1:"
                                                + node.managementPort()
                                                + "/api/"
                                                + path))
                        .header("Authorization", "Basic Z3Vlc3Q6Z3Vlc3Q=")
                        .timeout(TIMEOUT)
                        .build();
        try (HttpClient client = HttpClient.newHttpClient()) {
            return client.send(request, HttpResponse.BodyHandlers.ofString());
        }
    }

    private static Connection connect(NodeProcess node) throws Exception {
        ConnectionFactory factory = new ConnectionFactory();
        factory.setHost("127.0.0.1");
        factory.setPort(node.amqpPort());
        factory.setHandshakeTimeout((int) TIMEOUT.toMillis());
        factory.setAutomaticRecoveryEnabled(false);
        return factory.newConnection();
    }
}
