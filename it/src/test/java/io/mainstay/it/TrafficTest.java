package io.mainstay.it;

import static io.mainstay.cli.CliJson.list;
import static io.mainstay.cli.CliJson.member;
import static io.mainstay.it.ShopTraffic.TIMEOUT;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;
import com.rabbitmq.client.DefaultConsumer;

import io.mainstay.cli.CliJson;
import io.mainstay.it.cluster.TestCluster;
import io.mainstay.platform.sim.LongTest;
import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.TestHttp;
import io.mainstay.testkit.TestNode;

import org.apache.kafka.clients.admin.Admin;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooKeeper;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;

/// Checks the service map, the connections and the protocol metrics with stock clients.
@LongTest
@Tag("cluster")
class TrafficTest {

    private static final String PASSWORD = "a long password";

    @TempDir Path directory;

    @Test
    void oneNodeReportsItsTrafficToThoseWhoMaySeeIt() throws Exception {
        try (EmbeddedNode node = EmbeddedNode.start(directory, "gateway.port=0")) {
            try (ShopTraffic shop = new ShopTraffic(node, node)) {
                shop.placeOrders(10);
                assertMap(node);
                assertTop(node);
                assertErrorsAreCounted(node, shop);
            }
            Conditions.await(
                    "closed connections to be removed",
                    TIMEOUT,
                    () ->
                            metric(node, "connections", "amqp") == 0
                                    && clients(node, "?protocol=amqp").isEmpty());
            assertTeamSeesOnlyItsOwnTraffic(node);
        }
    }

    @Test
    void everyNodeReportsTheWholeClusterAndNamesAMissingNode() throws Exception {
        try (var cluster = TestCluster.embedded(directory, 3, "gateway.port=0")) {
            cluster.awaitBalanced();
            try (ShopTraffic shop = new ShopTraffic(cluster.node(1), cluster.node(2))) {
                shop.placeOrders(10);
                for (TestNode node : cluster.nodes()) {
                    assertMap(node);
                    assertThat(clients(node, "?protocol=amqp"))
                            .containsExactlyInAnyOrder(
                                    "order#5f2a:0", "mailer", ShopTraffic.UNTRUSTED_NAME);
                }
                assertManyConnectionsAreListed(cluster.node(2), cluster.node(3));
            }
            cluster.stop(2);
            assertThat(list(get(cluster.node(3), "connections"), "warnings")).hasSize(1);
            assertThat(list(get(cluster.node(3), "map"), "warnings")).isNotEmpty();
        }
    }

    private static void assertManyConnectionsAreListed(TestNode connected, TestNode other)
            throws Exception {
        List<Socket> sockets = new ArrayList<>();
        try {
            while (sockets.size() < 650) {
                sockets.add(new Socket("127.0.0.1", connected.seataPort()));
            }
            for (TestNode node : List.of(connected, other)) {
                Conditions.await(
                        "all pages",
                        TIMEOUT,
                        () -> clients(node, "?protocol=seata").size() == sockets.size());
            }
        } finally {
            for (Socket socket : sockets) {
                socket.close();
            }
        }
    }

    private static void assertMap(TestNode node) throws Exception {
        String mailer = "queue:mail:/ READ service:MAILER";
        String group = "topic:sales READ consumer_group:invoices";
        Conditions.await(
                "the queue's backlog",
                TIMEOUT,
                () -> ServiceMapView.read(node.httpUrl(), "").number(mailer, "lag") == 9);
        ServiceMapView map = ServiceMapView.read(node.httpUrl(), "");
        Map<String, Long> totals = new TreeMap<>();
        map.edges().keySet().forEach(edge -> totals.put(edge, map.number(edge, "total")));
        assertThat(totals)
                .containsOnly(
                        Map.entry("route:orders REQUEST service:ORDER", 1L),
                        Map.entry("route:search REQUEST service:SEARCH", 1L),
                        Map.entry("service:ORDER TRANSACTION service:STOCK", 1L),
                        Map.entry("service:ORDER WRITE queue:mail:/", 10L),
                        Map.entry(
                                "client:"
                                        + ShopTraffic.UNTRUSTED_NAME
                                        + ":guest@127.0.0.1 WRITE queue:mail:/",
                                1L),
                        Map.entry(mailer, 2L),
                        Map.entry("queue:mail:/ DEAD_LETTER queue:mail.failed:/", -1L),
                        Map.entry("service:ORDER WRITE topic:sales", 10L),
                        Map.entry(group, 10L),
                        Map.entry("consumer_group:invoices READ service:BILLING", 10L));
        assertThat(map.number(group, "lag")).isEqualTo(3);
        assertThat(member(map.edges().get(mailer), "matchedBy")).isEqualTo(List.of("NAME"));
        assertThat(list(map.json(), "warnings")).isEmpty();

        ServiceMapView limited = ServiceMapView.read(node.httpUrl(), "?name=MAIL&limit=1");
        assertThat(limited.edges()).containsOnlyKeys(mailer);
        assertThat(member(limited.json(), "omitted")).hasToString("3");
    }

    private static void assertTop(TestNode node) {
        CliRunner.Result top =
                new InProcessCli(Map.of()).run("top", "--server", node.httpUrl(), "--rows", "50");
        assertThat(top.exitCode()).as(top.err()).isZero();

        assertThat(top.out())
                .contains("kafka", "group invoices", "<b>cron</b>?[2J")
                .doesNotContain("\u001b");
    }

    private static void assertErrorsAreCounted(TestNode node, ShopTraffic shop) throws Exception {
        assertThat(metric(node, "requests_total", "gateway")).isEqualTo(2);
        assertThat(metric(node, "errors_total", "gateway")).isEqualTo(1);
        assertThat(metric(node, "requests_total", "dtm")).isEqualTo(1);

        new EurekaTestClient(node.eurekaUrl()).renew("ORDER", "missing");
        assertThat(metric(node, "requests_total", "eureka")).isEqualTo(5);
        assertThat(metric(node, "errors_total", "eureka")).isEqualTo(1);

        assertThatThrownBy(() -> shop.channel(node, "lost").queueDeclarePassive("missing"))
                .isInstanceOf(IOException.class);
        assertThat(metric(node, "errors_total", "amqp")).isEqualTo(1);
        assertThat(metric(node, "connections", "amqp")).isEqualTo(4);

        long before = metric(node, "errors_total", "kafka");
        try (Admin admin =
                Admin.create(Map.of("bootstrap.servers", "127.0.0.1:" + node.kafkaPort()))) {
            assertThatThrownBy(() -> admin.deleteTopics(List.of("missing")).all().get())
                    .isInstanceOf(ExecutionException.class);
        }
        assertThat(metric(node, "errors_total", "kafka")).isEqualTo(before + 1);

        ZooKeeper client = new ZooKeeper("127.0.0.1:" + node.zooKeeperPort(), 30_000, _ -> {});
        try {
            assertThat(client.exists("/missing", false)).isNull();
            assertThatThrownBy(() -> client.setData("/", new byte[0], 7))
                    .isInstanceOf(KeeperException.BadVersionException.class);
            assertThat(metric(node, "errors_total", "zookeeper")).isEqualTo(1);
        } finally {
            client.close();
        }
    }

    private static void assertTeamSeesOnlyItsOwnTraffic(TestNode node) throws Exception {
        String password = "'password':'" + PASSWORD + "'";
        TestHttp.call(
                "PUT",
                node.httpUrl() + "/api/v1/users/root",
                ("{" + password + "}").replace('\'', '"'));
        put(node, "namespaces/lab", "{}");
        put(
                node,
                "users/ann",
                "{" + password + ",'role':'OPERATOR','namespaces':['lab'],'home':'lab'}");
        put(node, "messaging/vhosts/lab", "{}");
        String all = "{'configure':'.*','write':'.*','read':'.*'}";
        put(node, "messaging/permissions/root?vhost=lab", all);
        ConnectionFactory factory = new ConnectionFactory();
        factory.setHost("127.0.0.1");
        factory.setPort(node.amqpPort());
        factory.setUsername("root");
        factory.setPassword(PASSWORD);
        factory.setVirtualHost("lab");
        try (Connection connection = factory.newConnection("analyst")) {
            var channel = connection.createChannel();
            channel.queueDeclare("samples", true, false, false, Map.of());
            channel.basicConsume("samples", new DefaultConsumer(channel));
            assertThat(getAs("root", node, "map").body())
                    .contains("sales")
                    .doesNotContain("samples");
            assertThat(getAs("ann", node, "map").body()).contains("\"edges\":[]");
            assertThat(getAs("ann", node, "connections").body())
                    .contains("ann")
                    .doesNotContain("analyst", "gateway", "eureka");

            put(node, "messaging/permissions/ann?vhost=lab", all);
            assertThat(getAs("ann", node, "map").body())
                    .contains("samples")
                    .doesNotContain("sales", "mail", "ORDER");
            assertThat(getAs("ann", node, "connections").body()).contains("analyst");
            assertThat(getAs("ann", node, "map?namespace=default").status()).isEqualTo(403);
            assertThat(TestHttp.get(node.httpUrl() + "/api/v1/traffic/connections").status())
                    .isEqualTo(401);
        }
    }

    private static void put(TestNode node, String path, String json) throws Exception {
        TestHttp.Response response = call("root", node, "PUT", path, json);
        assertThat(response.status()).as(response.body()).isBetween(200, 299);
    }

    private static TestHttp.Response getAs(String user, TestNode node, String path)
            throws Exception {
        return call(user, node, "GET", "traffic/" + path, "");
    }

    private static TestHttp.Response call(
            String user, TestNode node, String method, String path, String json) throws Exception {
        byte[] login = (user + ":" + PASSWORD).getBytes(StandardCharsets.UTF_8);
        return TestHttp.call(
                method,
                node.httpUrl() + "/api/v1/" + path,
                json.replace('\'', '"'),
                "application/json",
                "Authorization",
                "Basic " + Base64.getEncoder().encodeToString(login));
    }

    private static @Nullable Object get(TestNode node, String path) throws Exception {
        return CliJson.parse(TestHttp.get(node.httpUrl() + "/api/v1/traffic/" + path).body());
    }

    private static List<String> clients(TestNode node, String query) throws Exception {
        return list(get(node, "connections" + query), "items").stream()
                .map(each -> String.valueOf(member(each, "client")))
                .toList();
    }

    private static long metric(TestNode node, String name, String protocol) throws Exception {
        String line =
                TestHttp.get(node.httpUrl() + "/metrics")
                        .body()
                        .lines()
                        .filter(
                                each ->
                                        each.startsWith("mainstay_protocol_" + name + "{")
                                                && each.contains("\"" + protocol + "\""))
                        .findFirst()
                        .orElseThrow();
        return (long) Double.parseDouble(line.substring(line.lastIndexOf(' ')));
    }
}
