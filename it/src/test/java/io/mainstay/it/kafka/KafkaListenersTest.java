package io.mainstay.it.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mainstay.it.cluster.TestCluster;
import io.mainstay.platform.sim.LongTest;
import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.FaultProxy;
import io.mainstay.testkit.NodeProcess;
import io.mainstay.testkit.ReservedPorts;
import io.mainstay.testkit.TestCertificate;

import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListTopicsOptions;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.errors.ClusterAuthorizationException;
import org.apache.kafka.common.errors.IllegalSaslStateException;
import org.apache.kafka.common.errors.SaslAuthenticationException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// Named listeners, each with its own advertised address and security.
@Timeout(600)
@LongTest
class KafkaListenersTest {

    private static final Duration TIMEOUT = Duration.ofSeconds(90);
    private static final String PASSWORD = "a long secret";

    @TempDir Path directory;

    /// The proxies simulate Docker's port mapping, which clients must never be directed to bypass.
    @Test
    void eachListenerHasItsOwnAddressAndSecurity() throws Exception {
        TestCertificate certificate =
                TestCertificate.create(directory.resolve("tls"), "EC", "CN=node", "localhost");
        int inside = ReservedPorts.reserve();
        int outside = ReservedPorts.reserve();
        try (FaultProxy mappedInside = FaultProxy.open(inside);
                FaultProxy mappedOutside = FaultProxy.open(outside);
                NodeProcess node =
                        NodeProcess.start(
                                directory.resolve("node"),
                                "kafka.listeners=INSIDE://:%d,OUTSIDE://127.0.0.1:%d"
                                        .formatted(inside, outside),
                                "kafka.advertised-listeners=INSIDE://127.0.0.1:%d,OUTSIDE://localhost:%d"
                                        .formatted(mappedInside.port(), mappedOutside.port()),
                                "kafka.listener-security=INSIDE:PLAINTEXT,OUTSIDE:SASL_SSL",
                                "kafka.listener-certificates=OUTSIDE:" + certificate.certificate(),
                                "kafka.listener-keys=OUTSIDE:" + certificate.key())) {
            String insideAddress = "127.0.0.1:" + mappedInside.port();
            String outsideAddress = "localhost:" + mappedOutside.port();
            Map<String, Object> anonymous = Map.of("bootstrap.servers", insideAddress);
            Map<String, Object> root = secure(node, outsideAddress, certificate, PASSWORD);

            // Without users the default port is open, and a SASL listener rejects every client.
            assertThat(brokers(KafkaClientsTest.client(node)))
                    .containsExactly("127.0.0.1:" + node.kafkaPort());
            assertThatThrownBy(() -> brokers(root))
                    .hasCauseInstanceOf(SaslAuthenticationException.class);
            KafkaUsersTest.add(node, "root", "ADMIN");

            assertThat(brokers(anonymous)).containsExactly(insideAddress);
            assertThat(brokers(root)).containsExactly(outsideAddress);
            send(anonymous, "orders");
            assertThat(consumeInGroup(root, "orders")).containsExactly("hello");

            assertThatThrownBy(() -> brokers(secure(node, outsideAddress, certificate, "wrong")))
                    .hasCauseInstanceOf(SaslAuthenticationException.class);
            Map<String, Object> withoutSasl = new HashMap<>(root);
            withoutSasl.put("security.protocol", "SSL");
            try (Admin admin = Admin.create(withoutSasl)) {
                ListTopicsOptions briefly = new ListTopicsOptions().timeoutMs(1_500);
                assertThatThrownBy(() -> admin.listTopics(briefly).names().get())
                        .hasCauseInstanceOf(TimeoutException.class);
            }
            Map<String, Object> saslInside = KafkaUsersTest.client(node, "root", PASSWORD);
            saslInside.putAll(anonymous);
            assertThatThrownBy(() -> brokers(saslInside))
                    .hasCauseInstanceOf(IllegalSaslStateException.class);

            assertThatThrownBy(() -> allowWrite(anonymous, "orders", "User:ANONYMOUS"))
                    .hasCauseInstanceOf(ClusterAuthorizationException.class);
            allowWrite(root, "orders", "User:shop");
            assertThatThrownBy(() -> send(anonymous, "orders"))
                    .hasCauseInstanceOf(TopicAuthorizationException.class);
            allowWrite(root, "orders", "User:ANONYMOUS");
            send(anonymous, "orders");
        }
    }

    @Test
    void aClientGetsTheSameListenerOfEveryNode() throws Exception {
        try (TestCluster<NodeProcess> cluster =
                TestCluster.threeVoters(
                        directory,
                        "kafka.listeners=PLAINTEXT://:0",
                        "kafka.advertised-listeners=PLAINTEXT://localhost")) {
            Set<String> named = new HashSet<>();
            for (String name : List.of("one", "two", "three")) {
                named.add(readyAddress(directory.resolve(name), "kafka.plaintext"));
            }
            Set<String> standard =
                    cluster.nodes().stream()
                            .map(node -> "127.0.0.1:" + node.kafkaPort())
                            .collect(Collectors.toSet());
            assertThat(named).hasSize(3).allMatch(address -> address.startsWith("localhost:"));
            for (Set<String> listener : List.of(named, standard)) {
                for (String address : listener) {
                    Map<String, Object> client = Map.of("bootstrap.servers", address);
                    Conditions.await("three brokers", TIMEOUT, () -> brokers(client).size() == 3);
                    assertThat(brokers(client)).isEqualTo(listener);
                }
            }
            Map<String, Object> client = Map.of("bootstrap.servers", named.iterator().next());
            send(client, "orders");
            assertThat(consumeInGroup(client, "orders")).containsExactly("hello");
        }
    }

    private static String readyAddress(Path home, String listener) throws IOException {
        Matcher url =
                Pattern.compile('"' + Pattern.quote(listener) + "\"\\s*:\\s*\"kafka://([^\"]+)\"")
                        .matcher(Files.readString(home.resolve("ready.json")));
        assertThat(url.find()).isTrue();
        return url.group(1);
    }

    private static Map<String, Object> secure(
            NodeProcess node, String address, TestCertificate certificate, String password) {
        Map<String, Object> client = KafkaUsersTest.client(node, "root", password);
        client.put("bootstrap.servers", address);
        client.put("security.protocol", "SASL_SSL");
        client.put("ssl.truststore.type", "PEM");
        client.put("ssl.truststore.location", certificate.certificate().toString());
        return client;
    }

    private static Set<String> brokers(Map<String, Object> client) throws Exception {
        try (Admin admin = Admin.create(client)) {
            return admin.describeCluster().nodes().get().stream()
                    .map(broker -> broker.host() + ":" + broker.port())
                    .collect(Collectors.toSet());
        }
    }

    private static void allowWrite(Map<String, Object> client, String topic, String user)
            throws Exception {
        AclBinding acl =
                new AclBinding(
                        new ResourcePattern(ResourceType.TOPIC, topic, PatternType.LITERAL),
                        new AccessControlEntry(
                                user, "*", AclOperation.WRITE, AclPermissionType.ALLOW));
        try (Admin admin = Admin.create(client)) {
            admin.createAcls(List.of(acl)).all().get();
        }
    }

    private static void send(Map<String, Object> client, String topic) throws Exception {
        try (KafkaProducer<String, String> producer =
                new KafkaProducer<>(client, new StringSerializer(), new StringSerializer())) {
            producer.send(new ProducerRecord<>(topic, "hello")).get();
        }
    }

    private static List<String> consumeInGroup(Map<String, Object> client, String topic) {
        Map<String, Object> settings = new HashMap<>(client);
        settings.put("group.id", "billing");
        settings.put("auto.offset.reset", "earliest");
        List<String> values = new ArrayList<>();
        try (KafkaConsumer<String, String> consumer =
                new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
            consumer.subscribe(List.of(topic));
            Conditions.await(
                    "a record",
                    TIMEOUT,
                    () -> {
                        consumer.poll(Duration.ofMillis(200))
                                .forEach(one -> values.add(one.value()));
                        return !values.isEmpty();
                    });
        }
        return values;
    }
}
