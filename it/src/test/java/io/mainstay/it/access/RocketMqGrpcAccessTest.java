package io.mainstay.it.access;

import static io.mainstay.it.rocketmq.GrpcClients.consume;
import static io.mainstay.it.rocketmq.GrpcClients.message;
import static io.mainstay.it.rocketmq.GrpcClients.receive;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mainstay.it.rocketmq.GrpcClients;

import org.apache.rocketmq.client.apis.StaticSessionCredentialsProvider;
import org.apache.rocketmq.client.apis.consumer.SimpleConsumer;
import org.apache.rocketmq.client.apis.message.MessageView;
import org.apache.rocketmq.client.apis.producer.Producer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/// Checks signatures, roles and namespaces on RocketMQ's gRPC port.
class RocketMqGrpcAccessTest {
    private static final String SECRET = "a-secret-of-some-length";

    private static void signAs(GrpcClients clients, String user, String secret) {
        clients.configuration()
                .setCredentialProvider(new StaticSessionCredentialsProvider(user + "-key", secret));
    }

    @Test
    void usersStayWithinTheirRoleAndNamespace(@TempDir Path directory) throws Exception {
        try (var node = new SecuredNode(directory, Map.of("rocketmq-grpc.enabled", "true"));
                var clients = new GrpcClients("127.0.0.1:" + node.port("rocketmq-grpc"))) {
            node.createTeamUser("alice", "SERVICE", "red");
            node.createTeamUser("victor", "VIEWER", "red");
            node.createTeamUser("bob", "SERVICE", "blue");
            for (String user : List.of("alice", "victor", "bob")) {
                node.asRoot(
                        "http",
                        "PUT",
                        "/api/v1/access-keys/" + user + "-key",
                        "{'user':'%s','secret':'%s'}".formatted(user, SECRET));
            }

            signAs(clients, "alice", SECRET);
            Producer producer = clients.producer("orders");
            producer.send(message("orders", "red").build());
            SimpleConsumer alice = clients.simple("billing", "orders");
            MessageView unacked = receive(alice, 1).getFirst();

            signAs(clients, "bob", SECRET);
            clients.producer().send(message("orders", "blue").build());
            SimpleConsumer bob = clients.simple("billing", "orders");
            assertThat(consume(bob, 1)).containsExactly("blue");
            assertThatThrownBy(() -> bob.ack(unacked)).hasMessageContaining("40013");

            signAs(clients, "victor", SECRET);
            assertThat(consume(clients.simple("watching", "orders"), 1)).containsExactly("red");
            assertThatThrownBy(() -> clients.simple("billing", "orders"))
                    .hasMessageContaining("FAILED");
            assertThatThrownBy(() -> clients.producer().send(message("orders", "x").build()))
                    .hasMessageContaining("40300");

            alice.ack(unacked);
            node.deleteUser("alice");
            assertThatThrownBy(() -> alice.receive(1, Duration.ofMinutes(1)))
                    .hasMessageContaining("40100");
            signAs(clients, "bob", "wrong");
            assertThatThrownBy(() -> clients.producer().send(message("orders", "x").build()))
                    .hasMessageContaining("40100");
            try (var unsigned = new GrpcClients("127.0.0.1:" + node.port("rocketmq-grpc"))) {
                assertThatThrownBy(() -> unsigned.producer().send(message("orders", "x").build()))
                        .hasMessageContaining("40100");
            }
        }
    }
}
