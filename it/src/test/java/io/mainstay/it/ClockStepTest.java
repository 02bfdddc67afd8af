package io.mainstay.it;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.cli.CliJson;
import io.mainstay.it.cluster.TestCluster;
import io.mainstay.platform.sim.LongTest;
import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.JavaProcess;
import io.mainstay.testkit.NodeProcess;
import io.mainstay.testkit.ReservedPorts;
import io.mainstay.testkit.TestHttp;
import io.mainstay.testkit.network.TestHost;

import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import redis.clients.jedis.Jedis;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/// Steps the clock of a node's process with libfaketime.
@LongTest
@Tag("clocks")
class ClockStepTest {

    private static final Duration TIMEOUT = Duration.ofMinutes(3);
    private static final long DAY_SECONDS = 86_400;

    @TempDir Path home;

    private static Map<String, Object> kafka(NodeProcess node) {
        return Map.of("bootstrap.servers", node.address() + ":" + node.port("kafka"));
    }

    private static long daysAhead(NodeProcess node) {
        try (Jedis redis = new Jedis(node.address(), node.port("redis"), 30_000)) {
            long seconds = Long.parseLong(redis.eval("return redis.call('time')[1]").toString());
            return Math.round((seconds - System.currentTimeMillis() / 1_000.0) / DAY_SECONDS);
        }
    }

    private static long firstOffset(Admin admin, String topic) throws Exception {
        TopicPartition partition = new TopicPartition(topic, 0);
        return admin.listOffsets(Map.of(partition, OffsetSpec.earliest()))
                .partitionResult(partition)
                .get()
                .offset();
    }

    /// Writes a record with a retention of a week, and waits until retention has deleted one with a millisecond.
    private static void assertRetained(NodeProcess node) throws Exception {
        try (Admin admin = Admin.create(kafka(node));
                var producer =
                        new KafkaProducer<>(
                                kafka(node), new StringSerializer(), new StringSerializer())) {
            producer.send(new ProducerRecord<>("week", "v")).get();
            // The second deletion follows a whole pass.
            for (int pass = 0; pass < 2; pass++) {
                long offset = producer.send(new ProducerRecord<>("instant", "v")).get().offset();
                Conditions.await(
                        "a pass of retention",
                        TIMEOUT,
                        () -> firstOffset(admin, "instant") > offset);
            }
            assertThat(firstOffset(admin, "week")).isZero();
        }
    }

    private static String overview(NodeProcess node) throws Exception {
        return TestHttp.get(node.httpUrl() + "/api/v1/overview").body();
    }

    private long backups() throws IOException {
        try (Stream<Path> files = Files.list(home.resolve("backups"))) {
            return files.filter(file -> file.toString().endsWith(".backup")).count();
        }
    }

    @Test
    void aClockThatWasAheadDeletesNothingAndItsCorrectionBringsTheTimeBack() throws Exception {
        FakeClock clock = new FakeClock(home);
        Files.createDirectory(home.resolve("backups"));
        try (NodeProcess node =
                NodeProcess.start(
                        clock.wrap(JavaProcess.sameJava()),
                        List.of(),
                        home,
                        "backup.folder=" + home.resolve("backups"),
                        "backup.keep=1")) {
            try (Admin admin = Admin.create(kafka(node))) {
                admin.createTopics(
                                List.of(
                                        new NewTopic("week", 1, (short) 1),
                                        new NewTopic("instant", 1, (short) 1)
                                                .configs(Map.of("retention.ms", "1"))))
                        .all()
                        .get();
            }
            Conditions.await("the first backup", TIMEOUT, () -> backups() == 1);

            clock.set("+30d");
            Conditions.await("the step", TIMEOUT, () -> daysAhead(node) == 30);
            assertRetained(node);
            Conditions.await("a backup beside the old one", TIMEOUT, () -> backups() == 2);
            node.kill();
            node.restart();
            assertThat(overview(node)).contains("retention ignores that gap");

            clock.set("+0");
            Conditions.await("the correction", TIMEOUT, () -> daysAhead(node) == 0);
            try (Jedis redis = new Jedis(node.address(), node.port("redis"), 30_000)) {
                redis.set("session", "x");
                redis.expireAt("session", System.currentTimeMillis() / 1_000 + 3_600);
                assertThat(redis.exists("session")).isTrue();
            }
            assertRetained(node);
            assertThat(overview(node)).doesNotContain("retention ignores that gap");
        }
    }

    private static long listTime(NodeProcess node) throws Exception {
        String body =
                TestHttp.get(
                                "http://"
                                        + node.nacosAddress()
                                        + "/nacos/v1/ns/instance/list?serviceName=any")
                        .body();
        return ((Number) CliJson.member(CliJson.parse(body), "lastRefTime")).longValue();
    }

    @Test
    void nacosClientsAcceptListsAfterACorrectionAndAnOperatorEndsAGap() throws Exception {
        FakeClock clock = new FakeClock(home);
        try (NodeProcess node =
                NodeProcess.start(clock.wrap(JavaProcess.sameJava()), List.of(), home)) {
            InProcessCli cli = new InProcessCli(Map.of("MAINSTAY_SERVER", node.httpUrl()));
            assertThat(cli.run("cluster", "confirm-time", "--yes").err()).contains("no gap");
            clock.set("+30d");
            Conditions.await(
                    "the gap",
                    TIMEOUT,
                    () -> overview(node).contains("retention ignores that gap"));
            assertThat(cli.run("cluster", "confirm-time", "--yes").exitCode()).isZero();
            Conditions.await(
                    "its end",
                    TIMEOUT,
                    () -> !overview(node).contains("retention ignores that gap"));
            long ahead = listTime(node);
            clock.set("+0");
            Conditions.await("the correction", TIMEOUT, () -> daysAhead(node) == 0);
            Conditions.await("a later list", TIMEOUT, () -> listTime(node) > ahead);
            node.kill();
            node.restart();
            assertThat(listTime(node)).isGreaterThan(ahead);
        }
    }

    @Test
    void aClockThatWasBehindDoesNotAgeEarlierRecords() throws Exception {
        FakeClock clock = new FakeClock(home);
        try (NodeProcess node =
                        NodeProcess.start(
                                clock.wrap(JavaProcess.sameJava()),
                                List.of(),
                                home,
                                "clock.gap-hold-seconds=0");
                Admin admin = Admin.create(kafka(node))) {
            admin.createTopics(
                            List.of(
                                    new NewTopic("week", 1, (short) 1),
                                    new NewTopic("instant", 1, (short) 1)
                                            .configs(Map.of("retention.ms", "1"))))
                    .all()
                    .get();

            try (var producer =
                    new KafkaProducer<>(
                            kafka(node), new StringSerializer(), new StringSerializer())) {
                producer.send(new ProducerRecord<>("week", "v")).get();
                clock.set("-30d");
                Conditions.await("the step", TIMEOUT, () -> daysAhead(node) == -30);
                for (int pass = 0; pass < 2; pass++) {
                    long offset =
                            producer.send(new ProducerRecord<>("instant", 0, 1L, "k", "v"))
                                    .get()
                                    .offset();
                    Conditions.await(
                            "a pass of retention",
                            TIMEOUT,
                            () -> firstOffset(admin, "instant") > offset);
                }
            }
            clock.set("+0");
            Conditions.await("the correction", TIMEOUT, () -> daysAhead(node) == 0);
            assertRetained(node);
        }
    }

    @Test
    void oneClockThatIsWrongAtBootKeepsNoNodeOutOfItsCluster() throws Exception {
        FakeClock clock = new FakeClock(home.resolve("clock"));
        Path java = clock.wrap(JavaProcess.sameJava());
        TestHost local = TestHost.local();
        List<TestHost> hosts =
                List.of(
                        TestHost.local(),
                        TestHost.local(),
                        new TestHost(java, local.flags(), local.address(), local.peerAddress()));
        try (TestCluster<NodeProcess> cluster =
                TestCluster.threeVoters(JavaProcess.sameClasspath(), home, hosts, _ -> List.of())) {
            NodeProcess node = cluster.nodes().getLast();
            for (String offset : List.of("-30d", "+4000d", "+0")) {
                node.kill();
                clock.set(offset);
                node.restart();
                assertThat(daysAhead(node)).as(offset).isZero();
            }
        }
    }

    @Test
    void aJobRunsAtItsFirstTimeAfterACorrection() throws Exception {
        FakeClock clock = new FakeClock(home);
        try (NodeProcess node =
                NodeProcess.start(clock.wrap(JavaProcess.sameJava()), List.of(), home)) {
            clock.set("+30d");
            Conditions.await("the step", TIMEOUT, () -> daysAhead(node) == 30);
            String jobs = node.httpUrl() + "/api/v1/jobs";
            String job =
                    "{\"schedule\":\"* * * * *\",\"target\":\"http://127.0.0.1:%d/\"}"
                            .formatted(ReservedPorts.reserve());
            assertThat(TestHttp.call("PUT", jobs + "/minutely", job).status()).isEqualTo(200);

            long nowSeconds = System.currentTimeMillis() / 1_000;
            long dueSeconds = (nowSeconds / 60 + 2) * 60;
            clock.set("+" + (dueSeconds - 28 - nowSeconds));

            Conditions.await(
                    "the run",
                    TIMEOUT,
                    () -> TestHttp.get(jobs).body().contains("job-minutely-" + dueSeconds + "000"));
        }
    }
}
