package io.mainstay.it.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mainstay.platform.sim.LongTest;
import io.mainstay.testkit.NodeProcess;
import io.mainstay.testkit.TestCertificate;
import io.mainstay.testkit.TestHttp;

import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.common.errors.ClusterAuthorizationException;
import org.apache.kafka.common.errors.ResourceNotFoundException;
import org.apache.kafka.common.errors.SaslAuthenticationException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Tests the authentication and authorization of Kafka clients, and TLS on the same port.
class KafkaUsersTest {

    @TempDir Path directory;

    static Map<String, Object> client(NodeProcess node, String user, String password) {
        return KafkaClientsTest.client(
                node,
                "security.protocol",
                "SASL_PLAINTEXT",
                "sasl.mechanism",
                "PLAIN",
                "sasl.jaas.config",
                "org.apache.kafka.common.security.plain.PlainLoginModule required username=\"%s\" password=\"%s\";"
                        .formatted(user, password));
    }

    private static void create(Map<String, Object> client, String topic) throws Exception {
        try (Admin admin = Admin.create(client)) {
            admin.createTopics(List.of(new NewTopic(topic, 1, (short) 1))).all().get();
        }
    }

    private static Iterable<String> topics(Map<String, Object> client) throws Exception {
        try (Admin admin = Admin.create(client)) {
            return admin.listTopics().names().get();
        }
    }

    static void add(NodeProcess node, String user, String role, String... namespaces)
            throws Exception {
        String root =
                Base64.getEncoder()
                        .encodeToString("root:a long secret".getBytes(StandardCharsets.UTF_8));
        int status =
                TestHttp.call(
                                "PUT",
                                node.httpUrl() + "/api/v1/users/" + user,
                                "{\"role\":\"%s\",\"password\":\"a long secret\",\"namespaces\":[%s]}"
                                        .formatted(
                                                role,
                                                Stream.of(namespaces)
                                                        .map(each -> '"' + each + '"')
                                                        .collect(Collectors.joining(","))),
                                "application/json",
                                "Authorization",
                                "Basic " + root)
                        .status();
        assertThat(status).isBetween(200, 201);
    }

    @Test
    void clientsAreAuthorizedByTheirUsersRole() throws Exception {
        try (NodeProcess node = NodeProcess.start(directory)) {
            create(KafkaClientsTest.client(node), "open");
            add(node, "root", "ADMIN");
            add(node, "shop", "SERVICE");
            add(node, "ann", "VIEWER");
            add(node, "rabbit", "CLIENT");
            add(node, "here", "SERVICE", "default", "blue");
            add(node, "there", "SERVICE", "blue");

            create(client(node, "shop", "a long secret"), "orders");
            assertThat(topics(client(node, "ann", "a long secret"))).contains("open", "orders");
            assertThatThrownBy(() -> create(client(node, "ann", "a long secret"), "mine"))
                    .hasCauseInstanceOf(ClusterAuthorizationException.class);
            assertThatThrownBy(() -> topics(client(node, "shop", "wrong")))
                    .hasCauseInstanceOf(SaslAuthenticationException.class)
                    .hasMessageContaining("Invalid username or password");
            assertThatThrownBy(() -> topics(client(node, "rabbit", "a long secret")))
                    .hasCauseInstanceOf(SaslAuthenticationException.class);
            assertThat(topics(client(node, "here", "a long secret"))).contains("orders");
            assertThatThrownBy(() -> topics(client(node, "there", "a long secret")))
                    .hasCauseInstanceOf(SaslAuthenticationException.class)
                    .hasMessageContaining(
                            "restricted to [blue], but its home namespace is 'default'");
        }
    }

    @Test
    void clientAuthenticatesWithScram() throws Exception {
        try (NodeProcess node = NodeProcess.start(directory)) {
            add(node, "root", "ADMIN");
            add(node, "shop", "SERVICE");
            try (Admin admin = Admin.create(client(node, "root", "a long secret"))) {
                ScramCredentialInfo how =
                        new ScramCredentialInfo(ScramMechanism.SCRAM_SHA_512, 4096);
                admin.alterUserScramCredentials(
                                List.of(
                                        new UserScramCredentialUpsertion(
                                                "shop", how, "another secret")))
                        .all()
                        .get();
                assertThat(admin.describeUserScramCredentials().all().get()).containsKey("shop");
                assertThatThrownBy(
                                () ->
                                        admin.alterUserScramCredentials(
                                                        List.of(
                                                                new UserScramCredentialUpsertion(
                                                                        "nobody", how, "secret")))
                                                .all()
                                                .get())
                        .hasCauseInstanceOf(ResourceNotFoundException.class);
            }

            create(scram(node, "another secret"), "orders");
            assertThatThrownBy(() -> topics(scram(node, "a long secret")))
                    .hasCauseInstanceOf(SaslAuthenticationException.class);
            assertThat(topics(client(node, "shop", "a long secret"))).contains("orders");

            add(node, "shop", "SERVICE");
            assertThat(topics(scram(node, "a long secret"))).contains("orders");
            assertThatThrownBy(() -> topics(scram(node, "another secret")))
                    .hasCauseInstanceOf(SaslAuthenticationException.class);
        }
    }

    private static Map<String, Object> scram(NodeProcess node, String password) {
        return KafkaClientsTest.client(
                node,
                "security.protocol",
                "SASL_PLAINTEXT",
                "sasl.mechanism",
                "SCRAM-SHA-512",
                "sasl.jaas.config",
                "org.apache.kafka.common.security.scram.ScramLoginModule required username=\"shop\" password=\"%s\";"
                        .formatted(password));
    }

    @Test
    @LongTest
    void kafkaProtocolWorksOverTls() throws Exception {
        TestCertificate certificate = TestCertificate.create(directory.resolve("tls"), "RSA");
        try (NodeProcess node =
                NodeProcess.start(
                        directory.resolve("node"),
                        "tls.certificate=" + certificate.certificate(),
                        "tls.key=" + certificate.key())) {
            Map<String, Object> client =
                    KafkaClientsTest.client(
                            node,
                            "security.protocol",
                            "SSL",
                            "ssl.truststore.type",
                            "PEM",
                            "ssl.truststore.location",
                            certificate.certificate().toString());
            client.put("bootstrap.servers", "127.0.0.1:" + node.kafkaTlsPort());
            create(client, "secret");

            assertThat(topics(client)).containsExactly("secret");
        }
    }
}
