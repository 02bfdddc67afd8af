package io.mainstay.it.access;

import static io.mainstay.it.access.SecuredNode.ROOT;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.cli.CliJson;
import io.mainstay.it.redis.RawRedisSocket;

import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.TransactionListing;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;

class NamespaceDeletionTest {

    @Test
    void newNamespaceOfTheSameNameInheritsNothing(@TempDir Path directory) throws Exception {
        try (SecuredNode node = new SecuredNode(directory, Map.of())) {
            try (RawRedisSocket root = node.redis(ROOT)) {
                assertThat(root.call("CONFIG SET slowlog-log-slower-than 0")).isEqualTo("+OK");
            }
            for (String user : List.of("first", "second")) {
                node.createTeamUser(user, "OPERATOR", "team");
                lockRootZnode(node, user);
                commitAndDeleteOffset(node, user);
                logSlowCommand(node, user);
                useTransactionalId(node, user);
                addAndRemoveRoute(node, user);
                node.api(
                        ROOT,
                        "PUT /coordination/caches/prices/apple?namespace=team",
                        "{\"value\":\"3\"}",
                        200);
                node.api(ROOT, "DELETE /users/" + user, "", 200);
                node.api(ROOT, "DELETE /namespaces/team", "", 200);

                assertThat(node.http(ROOT, "http", "GET", "/metrics", "").body().lines())
                        .noneMatch(
                                line ->
                                        line.startsWith("kafka_topic")
                                                && line.contains("\"team\""));
            }
        }
    }

    @Test
    void namespaceOfABoundUserIsNotDeleted(@TempDir Path directory) throws Exception {
        try (SecuredNode node = new SecuredNode(directory, Map.of())) {
            node.api(ROOT, "PUT /namespaces/team", "{}", 200);
            node.api(
                    ROOT,
                    "PUT /users/guest",
                    "{\"role\":\"OPERATOR\",\"password\":\"a long enough password\",\"namespaces\":[\"default\",\"team\"],\"home\":\"default\"}",
                    201);

            assertThat(node.http(ROOT, "http", "DELETE", "/api/v1/namespaces/team", "").body())
                    .contains("user 'guest' is bound to namespace 'team'");
            node.api(ROOT, "DELETE /users/guest", "", 200);
            node.api(ROOT, "DELETE /namespaces/team", "", 200);
        }
    }

    private static void useTransactionalId(SecuredNode node, String user) throws Exception {
        var settings = node.kafkaSettings(user, "transactional.id", "id-of-" + user);
        try (var producer =
                        new KafkaProducer<>(
                                settings, new StringSerializer(), new StringSerializer());
                Admin admin = node.kafkaAdmin(user)) {
            producer.initTransactions();
            assertThat(admin.listTransactions().all().get())
                    .extracting(TransactionListing::transactionalId)
                    .containsExactly("id-of-" + user);
        }
    }

    /// The user sees its own route in the history, and no earlier team's.
    private static void addAndRemoveRoute(SecuredNode node, String user) throws Exception {
        String route =
                """
                {"uri": "http://127.0.0.1:9/of-%s", "predicates": ["Host=team.test"], "metadata": {"namespace": "team"}}"""
                        .formatted(user);
        node.api(ROOT, "PUT /gateway/routes/web", route, 200);
        node.api(ROOT, "DELETE /gateway/routes/web", "", 200);
        Object versions =
                CliJson.parse(
                        node.http(ROOT, "http", "GET", "/api/v1/gateway/versions", "").body());
        StringBuilder history = new StringBuilder();
        for (Object version : CliJson.list(versions, "items")) {
            String path =
                    "/api/v1/gateway/versions/%s/diff"
                            .formatted(CliJson.member(version, "revision"));
            history.append(node.http(user, "http", "GET", path, "").body());
        }
        assertThat(history.toString()).contains("of-" + user);
        assertThat(history.toString().replace("of-" + user, "")).doesNotContain("of-");
    }

    private static void logSlowCommand(SecuredNode node, String user) throws Exception {
        try (RawRedisSocket client = node.redis(user)) {
            client.call("GET key-of-" + user);
            assertThat(client.call("SLOWLOG GET -1"))
                    .containsOnlyOnce("key-of-")
                    .contains("key-of-" + user);
        }
    }

    private static void lockRootZnode(SecuredNode node, String user) throws Exception {
        try (ZooKeeper client = node.zooKeeper(user)) {
            assertThat(client.getChildren("/", false)).containsExactly("zookeeper");
            assertThat(client.getData("/", false, null)).isEmpty();
            client.setData("/", new byte[] {1}, 0);
            client.setACL("/", ZooDefs.Ids.READ_ACL_UNSAFE, 0);
        }
    }

    private static void commitAndDeleteOffset(SecuredNode node, String user) throws Exception {
        try (Admin admin = node.kafkaAdmin(user)) {
            var offsets = Map.of(new TopicPartition("orders", 0), new OffsetAndMetadata(0));
            admin.createTopics(List.of(new NewTopic("orders", 1, (short) 1))).all().get();
            admin.alterConsumerGroupOffsets("billing", offsets).all().get();
            assertThat(
                            admin.listConsumerGroupOffsets("billing")
                                    .partitionsToOffsetAndMetadata()
                                    .get())
                    .isEqualTo(offsets);
            admin.deleteConsumerGroups(List.of("billing")).all().get();
            admin.deleteTopics(List.of("orders")).all().get();
        }
    }
}
