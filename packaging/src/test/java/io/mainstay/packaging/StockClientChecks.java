package io.mainstay.packaging;

import static org.assertj.core.api.Assertions.assertThat;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;
import com.rabbitmq.client.GetResponse;
import com.rabbitmq.client.MessageProperties;

import io.mainstay.packaging.InstalledDistribution.Node;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeoutException;

/// Smoke checks with unmodified Eureka and RabbitMQ clients.
final class StockClientChecks {

    private StockClientChecks() {}

    /// Registers an instance over Eureka's REST protocol and looks it up.
    static void eureka(Node node) throws IOException {
        String instance =
                """
                {"instance": {"instanceId": "one", "hostName": "127.0.0.1", "app": "SHOP", "ipAddr": "127.0.0.1",
                 "vipAddress": "shop", "status": "UP", "port": {"$": 8080, "@enabled": "true"},
                 "dataCenterInfo": {"@class": "com.netflix.appinfo.InstanceInfo$DefaultDataCenterInfo", "name": "MyOwn"}}}
                """;
        assertThat(node.call("POST", node.eureka(), "/eureka/apps/SHOP", instance).statusCode())
                .isEqualTo(204);
        assertThat(node.call("GET", node.eureka(), "/eureka/apps/SHOP", "").body())
                .contains("\"instanceId\":\"one\"");
    }

    /// Publishes to a new queue with confirms, and reads the messages back.
    static void amqp(Node node, String user, String password) throws IOException {
        try (Connection connection = connection(node, user, password);
                Channel channel = connection.createChannel()) {
            channel.queueDeclare("shop", true, false, false, null);
            channel.confirmSelect();
            channel.basicPublish(
                    "",
                    "shop",
                    MessageProperties.PERSISTENT_TEXT_PLAIN,
                    "hello".getBytes(StandardCharsets.UTF_8));
            channel.waitForConfirmsOrDie(60_000);
            assertThat(drainChannel(channel, "shop")).containsExactly("hello");
        } catch (TimeoutException | InterruptedException e) {
            throw new IOException(e);
        }
    }

    /// Consumes and returns all ready messages of a queue.
    static List<String> drain(Node node, String queue) throws IOException {
        try (Connection connection = connection(node, "guest", "guest");
                Channel channel = connection.createChannel()) {
            return drainChannel(channel, queue);
        } catch (TimeoutException e) {
            throw new IOException(e);
        }
    }

    private static List<String> drainChannel(Channel channel, String queue) throws IOException {
        List<String> bodies = new ArrayList<>();
        for (GetResponse next = channel.basicGet(queue, true);
                next != null;
                next = channel.basicGet(queue, true)) {
            bodies.add(new String(next.getBody(), StandardCharsets.UTF_8));
        }
        return bodies;
    }

    private static Connection connection(Node node, String user, String password)
            throws IOException, TimeoutException {
        ConnectionFactory factory = new ConnectionFactory();
        factory.setHost("127.0.0.1");
        factory.setPort(node.amqp());
        factory.setUsername(user);
        factory.setPassword(password);
        return factory.newConnection();
    }
}
