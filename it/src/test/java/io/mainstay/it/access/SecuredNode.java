package io.mainstay.it.access;

import static org.assertj.core.api.Assertions.assertThat;

import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;

import io.grpc.ClientInterceptors;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.stub.MetadataUtils;
import io.mainstay.it.nacos.NacosScriptClient;
import io.mainstay.it.redis.RawRedisSocket;
import io.mainstay.server.config.ConfigLoader;
import io.mainstay.server.modules.ServerModules;
import io.mainstay.server.node.ServerNode;
import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.TestHttp;

import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.client.ZKClientConfig;

import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.HashMap;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// A node in this process with the admin [#ROOT], and stock clients that log in to it. All users
/// have the same password.
final class SecuredNode implements AutoCloseable {

    static final String ROOT = "root";
    static final String PASSWORD = "the same password";
    static final Duration DEADLINE = Duration.ofMinutes(1);

    private static final Pattern TOKEN = Pattern.compile("\"token\":\"([^\"]+)\"");

    private final ServerNode node;

    SecuredNode(Path directory, Map<String, String> settings) throws Exception {
        Map<String, String> all = new HashMap<>(settings);
        all.put("data.dir", directory.toString());
        all.put("journal.segment-bytes", "16MiB");
        all.put("peer.port", "0");
        all.put("consul.enabled", "true");
        all.put("spring-config.enabled", "true");
        all.put("apollo.enabled", "true");
        all.put("etcd.enabled", "true");
        all.put("etcd.port", "0");
        ServerModules.MAINSTAY.heads().stream()
                .flatMap(head -> head.ports().stream())
                .forEach(port -> all.put(port.id() + ".port", "0"));
        node = ServerNode.start(ConfigLoader.load(null, all, Map.of()));
        // A node without users ignores the credentials.
        createUser(ROOT, "ADMIN");
    }

    int port(String listener) {
        String address = node.addresses().get(listener);
        return URI.create(address.contains("://") ? address : "tcp://" + address).getPort();
    }

    static String basic(String user) {
        byte[] pair = (user + ":" + PASSWORD).getBytes(StandardCharsets.UTF_8);
        return "Basic " + Base64.getEncoder().encodeToString(pair);
    }

    String url(String listener, String path) {
        return "http://127.0.0.1:" + port(listener) + path;
    }

    /// @param user empty for no credentials
    /// @param json with `'` for `"`; empty for no body
    TestHttp.Response http(String user, String listener, String method, String path, String json)
            throws Exception {
        if (user.isEmpty()) {
            return TestHttp.call(method, url(listener, path), json.replace('\'', '"'));
        }
        return TestHttp.call(
                method,
                url(listener, path),
                json.replace('\'', '"'),
                "application/json",
                "Authorization",
                basic(user));
    }

    /// Sends a request that must succeed, and returns the body of its response.
    String asRoot(String listener, String method, String path, String json) throws Exception {
        TestHttp.Response response = http(ROOT, listener, method, path, json);
        assertThat(response.status()).as(response.body()).isBetween(200, 204);
        return response.body();
    }

    void createUser(String name, String role, String... namespaces) throws Exception {
        String bound = namespaces.length == 0 ? "" : "'" + String.join("','", namespaces) + "'";
        asRoot(
                "http",
                "PUT",
                "/api/v1/users/" + name,
                "{'role':'%s','namespaces':[%s],'password':'%s'}".formatted(role, bound, PASSWORD));
    }

    /// Creates a user whose home is the one namespace that it is bound to.
    void createTeamUser(String name, String role, String home) throws Exception {
        asRoot(
                "http",
                "PUT",
                "/api/v1/users/" + name,
                "{'role':'%s','namespaces':['%s'],'home':'%s','password':'%s'}"
                        .formatted(role, home, home, PASSWORD));
    }

    /// Sends an admin API request such as `GET /jobs`, checks its status and returns the body of
    /// its response.
    String api(String user, String request, String json, int status) throws Exception {
        String[] parts = request.split(" ", 2);
        TestHttp.Response response = http(user, "http", parts[0], "/api/v1" + parts[1], json);
        assertThat(response.status())
                .as("%s as %s: %s", request, user, response.body())
                .isEqualTo(status);
        return response.body();
    }

    void deleteUser(String name) throws Exception {
        asRoot("http", "DELETE", "/api/v1/users/" + name, "");
    }

    /// Gives the user all permissions in the virtual host `/`.
    void permit(String user) throws Exception {
        asRoot(
                "rabbitmq",
                "PUT",
                "/api/permissions/%2F/" + user,
                "{'configure':'.*','write':'.*','read':'.*'}");
    }

    String newToken(String user) throws Exception {
        Matcher token =
                TOKEN.matcher(asRoot("http", "PUT", "/api/v1/users/" + user + "/tokens/test", ""));
        assertThat(token.find()).isTrue();
        return token.group(1);
    }

    void grpc(String listener, String user, AccessProbes.Use<io.grpc.Channel> use)
            throws Exception {
        ManagedChannel channel =
                Grpc.newChannelBuilderForAddress(
                                "127.0.0.1", port(listener), InsecureChannelCredentials.create())
                        .build();
        Metadata headers = new Metadata();
        headers.put(
                Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER), basic(user));
        try {
            use.accept(
                    ClientInterceptors.intercept(
                            channel, MetadataUtils.newAttachHeadersInterceptor(headers)));
        } finally {
            channel.shutdownNow();
        }
    }

    RawRedisSocket redis(String user) throws IOException {
        RawRedisSocket client = new RawRedisSocket(port("redis"));
        assertThat(client.call("AUTH " + user + " '" + PASSWORD + "'")).isEqualTo("+OK");
        return client;
    }

    String nacosAddress() {
        return "127.0.0.1:" + port("nacos");
    }

    String nacosToken(String user) {
        return new NacosScriptClient(nacosAddress())
                .ok("POST /v1/auth/login username=" + user + "&password=" + PASSWORD)
                .json()
                .path("accessToken")
                .asString();
    }

    Connection amqp(String user, String vhost) throws Exception {
        ConnectionFactory factory = new ConnectionFactory();
        factory.setHost("127.0.0.1");
        factory.setPort(port("amqp"));
        factory.setHandshakeTimeout((int) DEADLINE.toMillis());
        factory.setAutomaticRecoveryEnabled(false);
        factory.setUsername(user);
        factory.setPassword(PASSWORD);
        factory.setVirtualHost(vhost);
        return factory.newConnection();
    }

    /// @param more alternating keys and values
    Map<String, Object> kafkaSettings(String user, String... more) {
        Map<String, Object> settings = new HashMap<>();
        settings.put("bootstrap.servers", "127.0.0.1:" + port("kafka"));
        settings.put("security.protocol", "SASL_PLAINTEXT");
        settings.put("sasl.mechanism", "PLAIN");
        settings.put(
                "sasl.jaas.config",
                "org.apache.kafka.common.security.plain.PlainLoginModule required username=\"%s\" password=\"%s\";"
                        .formatted(user, PASSWORD));
        settings.put("metric.reporters", "");
        settings.put("enable.metrics.push", "false");
        for (int i = 0; i < more.length; i += 2) {
            settings.put(more[i], more[i + 1]);
        }
        return settings;
    }

    Admin kafkaAdmin(String user) {
        return Admin.create(kafkaSettings(user));
    }

    KafkaProducer<String, String> producer(String user) {
        return new KafkaProducer<>(
                kafkaSettings(user, "enable.idempotence", "false"),
                new StringSerializer(),
                new StringSerializer());
    }

    KafkaConsumer<String, String> consumer(String user, String... more) {
        Map<String, Object> settings = kafkaSettings(user, more);
        settings.put("auto.offset.reset", "earliest");
        settings.put("fetch.max.wait.ms", "10");
        return new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer());
    }

    /// Returns a connected client that has sent no credentials.
    ZooKeeper zooKeeper() throws IOException {
        ZKClientConfig config = new ZKClientConfig();
        config.setProperty(ZKClientConfig.ENABLE_CLIENT_SASL_KEY, "false");
        return zooKeeper(config);
    }

    ZooKeeper zooKeeper(ZKClientConfig config) throws IOException {
        ZooKeeper client = new ZooKeeper("127.0.0.1:" + port("zookeeper"), 40_000, _ -> {}, config);
        Conditions.await("a session", DEADLINE, () -> client.getState().isConnected());
        return client;
    }

    ZooKeeper zooKeeper(String user) throws IOException {
        ZooKeeper client = zooKeeper();
        client.addAuthInfo("digest", (user + ":" + PASSWORD).getBytes(StandardCharsets.UTF_8));
        return client;
    }

    @Override
    public void close() {
        node.close();
    }
}
