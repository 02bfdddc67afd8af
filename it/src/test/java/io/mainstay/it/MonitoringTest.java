package io.mainstay.it;

import static org.assertj.core.api.Assertions.assertThat;

import com.rabbitmq.client.BuiltinExchangeType;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;
import com.rabbitmq.client.GetResponse;
import com.rabbitmq.client.MessageProperties;

import io.mainstay.platform.sim.LongTest;
import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.NodeProcess;
import io.mainstay.testkit.TestHttp;
import io.mainstay.testkit.tools.TestTools;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Tests the tools that monitor a node: RabbitMQ's dashboard, the Nagios checks (Debian's package
/// `nagios-plugins-rabbitmq`), `mainstay doctor` and `mainstay status`.
@Tag("cluster")
class MonitoringTest {

    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    /// The metrics that the panels of RabbitMQ's dashboard "RabbitMQ-Overview" query.
    private static final List<String> DASHBOARD =
            List.of(
                    "rabbitmq_build_info",
                    "rabbitmq_channels",
                    "rabbitmq_channels_closed_total",
                    "rabbitmq_channels_opened_total",
                    "rabbitmq_connections",
                    "rabbitmq_connections_closed_total",
                    "rabbitmq_connections_opened_total",
                    "rabbitmq_consumers",
                    "rabbitmq_disk_space_available_bytes",
                    "rabbitmq_erlang_uptime_seconds",
                    "rabbitmq_global_consumers",
                    "rabbitmq_global_messages_acknowledged_total",
                    "rabbitmq_global_messages_confirmed_total",
                    "rabbitmq_global_messages_delivered_consume_auto_ack_total",
                    "rabbitmq_global_messages_delivered_consume_manual_ack_total",
                    "rabbitmq_global_messages_delivered_get_auto_ack_total",
                    "rabbitmq_global_messages_delivered_get_manual_ack_total",
                    "rabbitmq_global_messages_delivered_total",
                    "rabbitmq_global_messages_get_empty_total",
                    "rabbitmq_global_messages_received_confirm_total",
                    "rabbitmq_global_messages_received_total",
                    "rabbitmq_global_messages_redelivered_total",
                    "rabbitmq_global_messages_routed_total",
                    "rabbitmq_global_messages_unroutable_dropped_total",
                    "rabbitmq_global_messages_unroutable_returned_total",
                    "rabbitmq_global_publishers",
                    "rabbitmq_identity_info",
                    "rabbitmq_message_size_bytes_count",
                    "rabbitmq_process_max_fds",
                    "rabbitmq_process_max_tcp_sockets",
                    "rabbitmq_process_open_fds",
                    "rabbitmq_process_open_tcp_sockets",
                    "rabbitmq_process_resident_memory_bytes",
                    "rabbitmq_queue_messages_ready",
                    "rabbitmq_queue_messages_unacked",
                    "rabbitmq_queues",
                    "rabbitmq_queues_created_total",
                    "rabbitmq_queues_declared_total",
                    "rabbitmq_queues_deleted_total",
                    "rabbitmq_resident_memory_limit_bytes");

    @TempDir static Path directory;
    private static NodeProcess node;
    private static Connection connection;

    /// Scraped after each operation has run once.
    private static String metrics = "";

    @BeforeAll
    static void startAndUse() throws Exception {
        node = NodeProcess.start(directory.resolve("node"));
        connection = factory().newConnection();
        use(connection.createChannel());
        metrics =
                Conditions.awaitValue(
                        "the figures of what was done",
                        TIMEOUT,
                        () -> {
                            String now = management("/metrics");
                            return value(now, "rabbitmq_queue_messages_ready") == 1
                                            && value(now, "rabbitmq_queue_messages_unacked") == 1
                                    ? now
                                    : null;
                        });
    }

    private static ConnectionFactory factory() {
        ConnectionFactory factory = new ConnectionFactory();
        factory.setHandshakeTimeout((int) TIMEOUT.toMillis());
        factory.setHost("127.0.0.1");
        factory.setPort(node.amqpPort());
        return factory;
    }

    /// Runs each operation that the dashboard has a panel for. Leaves one message ready and one
    /// unacked.
    private static void use(Channel channel) throws Exception {
        channel.queueDeclare("orders", true, false, false, null);
        channel.queueDeclare("gone", false, false, false, null);
        channel.queueDelete("gone");
        channel.exchangeDeclare("nowhere", BuiltinExchangeType.FANOUT);
        channel.confirmSelect();
        for (int i = 0; i < 4; i++) {
            channel.basicPublish(
                    "", "orders", MessageProperties.MINIMAL_PERSISTENT_BASIC, new byte[200]);
        }
        channel.basicPublish("nowhere", "", true, null, new byte[1]);
        channel.basicPublish("nowhere", "", false, null, new byte[1]);
        channel.waitForConfirmsOrDie(TIMEOUT.toMillis());
        channel.basicGet("orders", true);
        GetResponse got = channel.basicGet("orders", false);
        channel.basicNack(got.getEnvelope().getDeliveryTag(), false, true);
        channel.basicAck(channel.basicGet("orders", false).getEnvelope().getDeliveryTag(), false);
        consume(channel, true, 2);
        consume(channel, false, 1);
        channel.basicGet("orders", false);
        channel.basicPublish(
                "", "orders", MessageProperties.MINIMAL_PERSISTENT_BASIC, new byte[200]);
        channel.waitForConfirmsOrDie(TIMEOUT.toMillis());
        channel.queueDeclare("empty", true, false, false, null);
        channel.basicGet("empty", true);
        connection.createChannel().close();
    }

    /// Consumes with a prefetch of one.
    private static void consume(Channel channel, boolean autoAck, int count) throws Exception {
        Channel own = connection.createChannel();
        own.basicQos(1);
        List<Long> tags = new ArrayList<>();
        String source = autoAck ? "automatic" : "orders";
        if (autoAck) {
            channel.queueDeclare(source, true, false, false, null);
            for (int i = 0; i < count; i++) {
                channel.basicPublish("", source, null, new byte[1]);
            }
            channel.waitForConfirmsOrDie(TIMEOUT.toMillis());
        }
        String consumer =
                own.basicConsume(
                        source,
                        autoAck,
                        (tag, delivery) -> {
                            synchronized (tags) {
                                tags.add(delivery.getEnvelope().getDeliveryTag());
                            }
                        },
                        tag -> {});
        Conditions.await(
                "deliveries",
                TIMEOUT,
                () -> {
                    synchronized (tags) {
                        return tags.size() == count;
                    }
                });
        own.basicCancel(consumer);
        if (!autoAck) {
            own.basicAck(tags.getFirst(), false);
        }
        own.close();
    }

    @AfterAll
    static void stop() throws Exception {
        connection.close();
        node.close();
    }

    private static String get(String url) throws IOException, InterruptedException {
        String guest =
                Base64.getEncoder().encodeToString("guest:guest".getBytes(StandardCharsets.UTF_8));
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(url));
        if (url.contains(":" + node.managementPort() + "/")) {
            request.header("Authorization", "Basic " + guest);
        }
        try (HttpClient client = HttpClient.newHttpClient()) {
            return client.send(request.build(), BodyHandlers.ofString()).body();
        }
    }

    private static String management(String path) throws IOException, InterruptedException {
        return get("http://127.0.0.1:" + node.managementPort() + path);
    }

    /// Returns the sum of a metric over all labels, or -1 if the metric is absent.
    private static double value(String metrics, String name) {
        Matcher found =
                Pattern.compile("(?m)^" + name + "(?:\\{[^\\n]*})? (\\S+)$").matcher(metrics);
        double sum = -1;
        while (found.find()) {
            sum = Math.max(sum, 0) + Double.parseDouble(found.group(1));
        }
        return sum;
    }

    @Test
    void rabbitMqOverviewDashboardHasAllItsMetrics() throws Exception {
        assertThat(DASHBOARD).allMatch(name -> value(metrics, name) >= 0);
        Map<String, Integer> counted =
                Map.ofEntries(
                        Map.entry("messages_received_total", 9),
                        Map.entry("messages_received_confirm_total", 9),
                        Map.entry("messages_confirmed_total", 9),
                        Map.entry("messages_routed_total", 7),
                        Map.entry("messages_unroutable_returned_total", 1),
                        Map.entry("messages_unroutable_dropped_total", 1),
                        Map.entry("messages_delivered_get_auto_ack_total", 1),
                        Map.entry("messages_delivered_get_manual_ack_total", 3),
                        Map.entry("messages_delivered_consume_auto_ack_total", 2),
                        Map.entry("messages_get_empty_total", 1),
                        Map.entry("messages_redelivered_total", 1),
                        Map.entry("publishers", 1));
        counted.forEach(
                (name, count) ->
                        assertThat(value(metrics, "rabbitmq_global_" + name))
                                .as(name)
                                .isEqualTo(count.doubleValue()));
        assertThat(value(metrics, "rabbitmq_queues_created_total")).isEqualTo(4);
        assertThat(value(metrics, "rabbitmq_queues_deleted_total")).isEqualTo(1);
        assertThat(value(metrics, "rabbitmq_message_size_bytes_count")).isEqualTo(9);
        assertThat(metrics)
                .contains(
                        "# TYPE rabbitmq_identity_info untyped",
                        "rabbitmq_message_size_bytes_bucket{protocol=\"amqp091\",le=\"100\"} 4");
    }

    @Test
    @LongTest
    void nagiosChecksPass() throws Exception {
        Path checks = Path.of(TestTools.require("check_rabbitmq_server")).getParent();
        // The checks prepend "rabbit@" themselves.
        String name =
                management("/api/nodes").replaceAll(".*?\"name\":\"rabbit@([^\"]+)\".*", "$1");
        for (List<String> check :
                List.of(
                        List.of("overview"),
                        List.of("aliveness", "--vhost", "/"),
                        List.of("objects"),
                        List.of("connections"),
                        List.of("queue", "--vhost", "/", "--queue", "orders"),
                        List.of("partition", "--node", name),
                        List.of("watermark", "--node", name),
                        List.of("server", "--node", name))) {
            List<String> line = new ArrayList<>();
            line.add(checks + "/check_rabbitmq_" + check.getFirst());
            line.addAll(List.of("-H", "127.0.0.1", "--port", "" + node.managementPort()));
            line.addAll(check.subList(1, check.size()));
            Path out = directory.resolve("nagios.txt");
            Process process =
                    new ProcessBuilder(line)
                            .redirectErrorStream(true)
                            .redirectOutput(out.toFile())
                            .start();
            assertThat(process.waitFor(TIMEOUT.toSeconds(), TimeUnit.SECONDS)).isTrue();
            assertThat(process.exitValue()).as(line + ": " + Files.readString(out)).isZero();
        }
    }

    @Test
    @LongTest
    void doctorTellsTheNodesOwnPortsFromOthers() throws Exception {
        try (ServerSocket other = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            Map<String, String> ports =
                    Map.of(
                            "MAINSTAY_AMQP_PORT",
                            "" + node.amqpPort(),
                            "MAINSTAY_KAFKA_PORT",
                            "" + other.getLocalPort(),
                            // The defaults are ephemeral ports, and may equal one of the above.
                            "MAINSTAY_DTM_PORT",
                            "0",
                            "MAINSTAY_DTM_GRPC_PORT",
                            "0");
            String data = directory.resolve("node/data").toString();
            CliRunner.Result doctor = new CliRunner(directory).run(ports, "doctor", "--data", data);
            assertThat(doctor.out())
                    .as("%s", doctor)
                    .containsPattern("port-amqp +ok")
                    .containsPattern("port-kafka +warn");
        }
    }

    @Test
    void statusReportsAHealthyNode() throws Exception {
        CliRunner.Result ended =
                new CliRunner(directory)
                        .run(
                                Map.of(),
                                "status",
                                "--check",
                                "--since",
                                "1h",
                                "--server",
                                node.httpUrl());
        assertThat(ended.exitCode()).as(ended.toString()).isZero();
        assertThat(ended.out()).contains(" is healthy, up ", "The node started");
    }

    @Test
    void historyReportsAnInstanceThatChangesJustAfterItsRegistration() throws Exception {
        EurekaTestClient eureka = new EurekaTestClient(node.eurekaUrl());
        assertThat(eureka.register("ORDERS", "a", 3_600)).isEqualTo(204);
        String update = eureka.url() + "apps/ORDERS/a/metadata?version=2";
        assertThat(TestHttp.call("PUT", update, "").status()).isEqualTo(200);

        Conditions.await(
                "the event",
                TIMEOUT,
                () -> get(node.httpUrl() + "/api/v1/history").contains("ORDERS: 1 added"));
    }

    @Test
    @LongTest
    void historyReportsTheKillAfterARestart() throws Exception {
        try (NodeProcess other = NodeProcess.start(directory.resolve("killed"))) {
            other.kill();
            other.restart();
            assertThat(get(other.httpUrl() + "/api/v1/history"))
                    .contains("the previous process was killed or crashed, last seen at 20");
        }
    }
}
