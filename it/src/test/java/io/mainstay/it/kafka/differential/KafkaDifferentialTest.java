package io.mainstay.it.kafka.differential;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.it.kafka.KafkaProcess;
import io.mainstay.platform.sim.LongTest;
import io.mainstay.testkit.NodeProcess;
import io.mainstay.testkit.TestHttp;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.function.Consumer;

/// Sends seeded request sequences to a node and to Apache Kafka, and compares the responses.
///
/// All differences that no [KafkaDeviation] covers go to `target/kafka-differences.txt`, and all
/// requests and responses to `target/kafka-transcript.txt`. `-Dmainstay.seed` sets the first seed
/// and `-Dmainstay.episodes` the number of episodes.
@LongTest
@Timeout(3_600)
class KafkaDifferentialTest {

    private static final long FIRST_SEED = Long.getLong("mainstay.seed", 0);
    private static final int EPISODES = Integer.getInteger("mainstay.episodes", 96);

    private static final List<Consumer<RequestEpisode>> WORKLOADS =
            List.of(
                    episode -> new TopicWorkload(episode).run(),
                    episode -> new RecordWorkload(episode).run(),
                    episode -> new TransactionWorkload(episode).run(),
                    episode -> new GroupWorkload(episode).run(),
                    episode -> new ShareWorkload(episode).run(),
                    KafkaDifferentialTest::runSecurity);

    /// Gives the broker the node's security: SASL, an admin, and resources without ACLs are open.
    private static final String BROKER_SETTINGS =
            """
            listener.security.protocol.map=PLAINTEXT:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT
            sasl.enabled.mechanisms=PLAIN,SCRAM-SHA-256,SCRAM-SHA-512
            sasl.mechanism.inter.broker.protocol=PLAIN
            listener.name.plaintext.plain.sasl.jaas.config=%1$s.plain.PlainLoginModule required \
            username="%2$s" password="%3$s" user_%2$s="%3$s";
            listener.name.plaintext.scram-sha-256.sasl.jaas.config=%1$s.scram.ScramLoginModule required;
            listener.name.plaintext.scram-sha-512.sasl.jaas.config=%1$s.scram.ScramLoginModule required;
            authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer
            allow.everyone.if.no.acl.found=true
            super.users=User:%2$s;User:ANONYMOUS
            connection.failed.authentication.delay.ms=0
            controller.quorum.append.linger.ms=0
            """
                    .formatted(
                            "org.apache.kafka.common.security",
                            KafkaWireConnection.USER,
                            KafkaWireConnection.PASSWORD);

    @TempDir Path directory;

    @Test
    void responsesEqualKafkasExceptForDocumentedDeviations() throws Exception {
        try (KafkaProcess broker = KafkaProcess.start(directory.resolve("kafka"), BROKER_SETTINGS);
                NodeProcess node = NodeProcess.start(directory.resolve("node"));
                KafkaWireConnection toKafka = new KafkaWireConnection(broker.port(), true);
                KafkaWireConnection toNode = new KafkaWireConnection(node.kafkaPort(), true)) {
            addAdmin(node, KafkaWireConnection.USER);
            addAdmin(node, SecurityWorkload.SCRAM_USER);
            ServerPair servers = new ServerPair(toKafka, toNode);
            List<String> transcript = new ArrayList<>();
            int diverged = 0;
            try {
                for (long seed = FIRST_SEED; seed < FIRST_SEED + EPISODES; seed++) {
                    diverged += run(servers, seed, transcript) ? 0 : 1;
                }
            } finally {
                Path target = Files.createDirectories(Path.of("target"));
                Files.write(target.resolve("kafka-transcript.txt"), transcript);
                Files.write(
                        target.resolve("kafka-differences.txt"),
                        servers.findings().entrySet().stream()
                                .map(f -> f.getKey() + "\n" + f.getValue())
                                .toList());
            }
            System.out.printf(
                    "Compared %d requests; %d of %d episodes ended early; not compared: %s%n",
                    servers.requests(), diverged, EPISODES, servers.uncovered());
            System.out.println("Deviations that did not occur: " + servers.unusedDeviations);
            assertThat(servers.findings().keySet())
                    .as("see target/kafka-differences.txt")
                    .isEmpty();
            assertThat(servers.uncovered()).as("served versions that were not compared").isEmpty();
        }
    }

    /// Returns whether the episode ran to its end.
    private static boolean run(ServerPair servers, long seed, List<String> transcript) {
        RequestEpisode episode = new RequestEpisode(servers, seed, transcript);
        try {
            WORKLOADS.get(Math.floorMod(seed, WORKLOADS.size())).accept(episode);
            return true;
        } catch (RequestEpisode.Diverged diverged) {
            return false;
        } catch (RuntimeException | AssertionError failure) {
            servers.findings()
                    .put(
                            "Episode %d failed".formatted(seed),
                            failure + " " + Arrays.toString(failure.getStackTrace()));
            return false;
        } finally {
            episode.deleteTopics();
        }
    }

    private static void runSecurity(RequestEpisode episode) {
        SecurityWorkload workload = new SecurityWorkload(episode);
        try {
            workload.run();
        } finally {
            workload.cleanUp();
        }
    }

    private static void addAdmin(NodeProcess node, String user) throws Exception {
        String credentials = KafkaWireConnection.USER + ":" + KafkaWireConnection.PASSWORD;
        int status =
                TestHttp.call(
                                "PUT",
                                node.httpUrl() + "/api/v1/users/" + user,
                                "{\"role\":\"ADMIN\",\"password\":\"%s\"}"
                                        .formatted(KafkaWireConnection.PASSWORD),
                                "application/json",
                                "Authorization",
                                "Basic "
                                        + Base64.getEncoder()
                                                .encodeToString(
                                                        credentials.getBytes(
                                                                StandardCharsets.UTF_8)))
                        .status();
        assertThat(status).isBetween(200, 204);
    }
}
