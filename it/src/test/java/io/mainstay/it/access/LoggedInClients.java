package io.mainstay.it.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.catchThrowable;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.mainstay.client.ClientOptions;
import io.mainstay.client.ClientState;
import io.mainstay.client.Credentials;
import io.mainstay.client.MainstayClient;
import io.mainstay.it.nacos.NacosScriptClient;
import io.mainstay.it.redis.RawRedisSocket;
import io.mainstay.it.stomp.RawStompClient;
import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.RawMqttClient;
import io.mainstay.testkit.TestHttp;

import org.apache.activemq.ActiveMQConnectionFactory;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListTopicsOptions;
import org.apache.qpid.jms.JmsConnectionFactory;

import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Opens a connection of each protocol with one user name and secret, and finds out which of them still have access.
final class LoggedInClients implements AutoCloseable {
    static final String VHOST = "shop";

    private static final Map<String, String> HTTP_PATHS =
            Map.of(
                    "http", "/api/v1/session",
                    "eureka", "/eureka/apps",
                    "rabbitmq", "/api/whoami",
                    "dtm", "/api/dtmsvr/newGid",
                    "consul", "/v1/catalog/services",
                    "spring-config", "/shop/dev");

    private interface Request {
        void send() throws Exception;
    }

    private final SecuredNode node;
    private final String user;
    private final String secret;
    private final Map<String, Request> requests = new TreeMap<>();
    private final List<AutoCloseable> resources = new ArrayList<>();

    LoggedInClients(SecuredNode node, String user, String secret) throws Exception {
        this.node = node;
        this.user = user;
        this.secret = secret;
        try {
            HTTP_PATHS.forEach(
                    (listener, path) -> requests.put(listener, () -> get(listener, path)));
            openMessaging();
            openStores();
        } catch (Exception | AssertionError e) {
            close();
            throw e;
        }
    }

    static String basic(String user, String secret) {
        return "Basic " + Base64.getEncoder().encodeToString((user + ":" + secret).getBytes(UTF_8));
    }

    static Connection amqp(int port, String user, String secret, String vhost) throws Exception {
        ConnectionFactory factory = new ConnectionFactory();
        factory.setHost("127.0.0.1");
        factory.setPort(port);
        factory.setHandshakeTimeout((int) SecuredNode.DEADLINE.toMillis());
        factory.setAutomaticRecoveryEnabled(false);
        factory.setUsername(user);
        factory.setPassword(secret);
        factory.setVirtualHost(vhost);
        return factory.newConnection();
    }

    private void get(String listener, String path) throws Exception {
        TestHttp.Response response =
                TestHttp.call(
                        "GET",
                        node.url(listener, path),
                        "",
                        "application/json",
                        "Authorization",
                        basic(user, secret));
        assertThat(response.status()).as(response.body()).isEqualTo(200);
    }

    private <T extends AutoCloseable> T own(T resource) {
        resources.add(resource);
        return resource;
    }

    private void openMessaging() throws Exception {
        var amqp = own(amqp(node.port("amqp"), user, secret, VHOST)).createChannel();
        requests.put("amqp", () -> amqp.queueDeclare("orders", true, false, false, null));

        String url = "amqp://127.0.0.1:%d?amqp.vhost=vhost:%s".formatted(node.port("amqp"), VHOST);
        var amqp10 = own(new JmsConnectionFactory(user, secret, url).createContext());
        requests.put(
                "amqp10", () -> amqp10.createProducer().send(amqp10.createQueue("orders"), "a"));

        var openWire =
                own(new ActiveMQConnectionFactory(
                                        user, secret, "tcp://127.0.0.1:" + node.port("openwire"))
                                .createConnection())
                        .createSession();
        requests.put(
                "openwire",
                () ->
                        openWire.createProducer(openWire.createQueue("orders"))
                                .send(openWire.createMessage()));

        var stomp = own(new RawStompClient(node.port("stomp")));
        stomp.connect("|login:%s|passcode:%s|host:%s".formatted(user, secret, VHOST));
        requests.put("stomp", () -> stomp.call("SEND|destination:/topic/a"));

        var mqtt = own(new RawMqttClient(node.port("mqtt"), 5)).user(user, secret);
        assertThat(mqtt.resume("client" + user.hashCode())).startsWith("CONNACK").endsWith("00");
        requests.put(
                "mqtt", () -> assertThat(mqtt.publish("a", "m", 1, false)).startsWith("PUBACK"));

        Admin kafka =
                own(
                        Admin.create(
                                node.kafkaSettings(
                                        user,
                                        "sasl.jaas.config",
                                        "org.apache.kafka.common.security.plain.PlainLoginModule required username=\"%s\" password=\"%s\";"
                                                .formatted(user, secret))));
        requests.put("kafka", () -> kafka.listTopics(new ListTopicsOptions()).names().get());
    }

    private void openStores() throws Exception {
        var redis = own(new RawRedisSocket(node.port("redis")));
        assertThat(redis.call("AUTH %s '%s'".formatted(user, secret))).isEqualTo("+OK");
        requests.put("redis", () -> assertThat(redis.call("SET a b")).isEqualTo("+OK"));

        ByteSequence key = ByteSequence.from("a", UTF_8);
        Client etcd =
                own(
                        Client.builder()
                                .endpoints(node.url("etcd", ""))
                                .user(ByteSequence.from(user, UTF_8))
                                .password(ByteSequence.from(secret, UTF_8))
                                .build());
        requests.put("etcd", () -> etcd.getKVClient().put(key, key).get());

        NacosScriptClient nacos = new NacosScriptClient(node.nacosAddress());
        String token =
                nacos.ok("POST /v1/auth/login username=%s&password=%s".formatted(user, secret))
                        .json()
                        .path("accessToken")
                        .asString();
        requests.put(
                "nacos",
                () ->
                        nacos.ok(
                                "GET /v1/ns/service/list?pageNo=1&pageSize=1&namespaceId=shop&accessToken="
                                        + token));

        MainstayClient registry =
                own(
                        MainstayClient.connect(
                                ClientOptions.builder()
                                        .addresses("127.0.0.1:" + node.port("grpc"))
                                        .namespace("shop")
                                        .cacheDirectory(null)
                                        .credentials(Credentials.basic(user, secret))
                                        .build()));
        Conditions.await(
                "the registry's stream", SecuredNode.DEADLINE, () -> isConnected(registry));
        requests.put("grpc", () -> assertThat(isConnected(registry)).isTrue());
    }

    private static boolean isConnected(MainstayClient client) {
        return client.state().phase() == ClientState.Phase.CONNECTED;
    }

    /// Fails unless every protocol has access.
    void assertAllWork() {
        requests.forEach(
                (protocol, request) ->
                        assertThatCode(request::send).as(protocol).doesNotThrowAnyException());
    }

    void awaitAllRejected() {
        requests.forEach(
                (protocol, request) ->
                        Conditions.await(
                                "the end of the access to " + protocol,
                                SecuredNode.DEADLINE,
                                () -> catchThrowable(request::send) != null));
    }

    @Override
    public void close() {
        // The node has closed some of them.
        resources.forEach(
                resource -> {
                    Throwable _ = catchThrowable(resource::close);
                });
    }
}
