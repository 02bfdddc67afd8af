package io.mainstay.it.access;

import static io.mainstay.it.access.SecuredNode.DEADLINE;
import static io.mainstay.it.access.SecuredNode.ROOT;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.Empty;
import com.rabbitmq.client.AuthenticationFailureException;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;
import com.rabbitmq.client.DefaultSaslConfig;

import io.grpc.CallOptions;
import io.grpc.ChannelCredentials;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.TlsChannelCredentials;
import io.grpc.protobuf.ProtoUtils;
import io.grpc.stub.ClientCalls;
import io.mainstay.it.redis.RawRedisSocket;
import io.mainstay.it.stomp.RawStompClient;
import io.mainstay.it.transactions.SeataWireClient;
import io.mainstay.platform.sim.LongTest;
import io.mainstay.registry.v1.ClientFrame;
import io.mainstay.registry.v1.ListServices;
import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.TestCertificate;
import io.mainstay.testkit.TestHttp;

import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListTopicsOptions;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.errors.SaslAuthenticationException;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.client.ZKClientConfig;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.KeyStore;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import javax.net.SocketFactory;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;

/// Tests logins with client certificates, JWTs and network rules, on every protocol of one node.
@Timeout(300)
@LongTest
class LoginWithoutPasswordTest {

    /// The user that the certificate names.
    private static final String SHOP = "shop";

    private static final String ALLOWED_URLS = "org.apache.kafka.sasl.oauthbearer.allowed.urls";
    private static final Map<String, String> HTTP_PATHS =
            Map.of(
                    "http",
                    "/api/v1/session",
                    "eureka",
                    "/eureka/apps",
                    "rabbitmq",
                    "/api/whoami",
                    "rabbitmq-metrics",
                    "/metrics",
                    "dtm",
                    "/api/dtmsvr/newGid",
                    "spring-config",
                    "/shop/dev",
                    "apollo",
                    "/notifications/v2?appId=shop&notifications="
                            + URLEncoder.encode(
                                    "[{\"namespaceName\":\"a\",\"notificationId\":1}]",
                                    StandardCharsets.UTF_8));
    private static final String ALL_PROTOCOLS =
            "['http','eureka','grpc','amqp','rabbitmq','rabbitmq-metrics','kafka','zookeeper','redis','stomp','dtm','seata','spring-config','apollo']";

    @TempDir static Path directory;

    private static TestCertificate certificate;
    private static SSLContext tls;
    private static HttpClient https;
    private static MockIdentityProvider provider;
    private static SecuredNode node;

    @BeforeAll
    static void start() throws Exception {
        // It is the node's certificate, the client's, and their CA.
        certificate = TestCertificate.create(directory.resolve("tls"), "EC", "CN=shop,O=Shop");
        char[] password = TestCertificate.PASSWORD.toCharArray();
        KeyManagerFactory keys = KeyManagerFactory.getInstance("PKIX");
        keys.init(KeyStore.getInstance(certificate.keyStore().toFile(), password), password);
        TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
        trust.init(KeyStore.getInstance(certificate.trustStore().toFile(), password));
        tls = SSLContext.getInstance("TLS");
        tls.init(keys.getKeyManagers(), trust.getTrustManagers(), null);
        https =
                HttpClient.newBuilder()
                        .sslContext(tls)
                        .version(HttpClient.Version.HTTP_1_1)
                        .build();
        provider = new MockIdentityProvider();
        System.setProperty(ALLOWED_URLS, provider.issuer() + "/token");
        node =
                new SecuredNode(
                        directory.resolve("data"),
                        Map.of(
                                "tls.certificate", certificate.certificate().toString(),
                                "tls.key", certificate.key().toString(),
                                "tls.client-ca", certificate.certificate().toString(),
                                "tls.allow-plaintext", "true",
                                "grpc-tls.enabled", "true",
                                "dtm-grpc-tls.enabled", "true",
                                "kafka.listeners", "SSL://:0",
                                "kafka.oauth-issuer", provider.issuer(),
                                "kafka.oauth-audiences", "kafka"));
    }

    @AfterAll
    static void stop() {
        System.clearProperty(ALLOWED_URLS);
        https.shutdownNow();
        node.close();
        provider.close();
    }

    @BeforeEach
    void reset() throws Exception {
        node.createUser(SHOP, "OPERATOR");
        node.permit(SHOP);
        node.asRoot("http", "PUT", "/api/v1/access", "{'close':" + ALL_PROTOCOLS + "}");
    }

    private static void open(String protocols, String network, String role, String namespace)
            throws Exception {
        node.asRoot(
                "http",
                "PUT",
                "/api/v1/access",
                "{'open':%s,'networks':['%s'],'role':'%s','namespace':'%s'}"
                        .formatted(protocols, network, role, namespace));
    }

    /// @param secure whether to use TLS, with the certificate
    private static HttpResponse<String> get(boolean secure, String listener, String... headers)
            throws Exception {
        String url = node.url(listener, HTTP_PATHS.get(listener));
        HttpRequest.Builder request =
                HttpRequest.newBuilder(URI.create(secure ? url.replace("http:", "https:") : url));
        return https.send(
                (headers.length == 0 ? request : request.headers(headers)).build(),
                HttpResponse.BodyHandlers.ofString());
    }

    private static void assertHttpStatus(int status, boolean secure, String... headers)
            throws Exception {
        for (String listener : HTTP_PATHS.keySet()) {
            assertThat(get(secure, listener, headers).statusCode()).as(listener).isEqualTo(status);
        }
    }

    private static void callGrpc(boolean secure, String listener) throws Exception {
        ChannelCredentials credentials =
                secure
                        ? TlsChannelCredentials.newBuilder()
                                .keyManager(
                                        certificate.certificate().toFile(),
                                        certificate.key().toFile())
                                .trustManager(certificate.certificate().toFile())
                                .build()
                        : InsecureChannelCredentials.create();
        ManagedChannel channel =
                Grpc.newChannelBuilderForAddress(
                                "127.0.0.1",
                                node.port(secure ? listener + "-tls" : listener),
                                credentials)
                        .build();
        try {
            if (listener.equals("grpc")) {
                AccessProbes.exchange(
                        channel,
                        "default",
                        ClientFrame.newBuilder()
                                .setListServices(ListServices.newBuilder().setRequestId(1))
                                .build());
            } else {
                Empty empty = Empty.getDefaultInstance();
                ClientCalls.blockingUnaryCall(
                        channel,
                        MethodDescriptor.newBuilder(
                                        ProtoUtils.marshaller(empty), ProtoUtils.marshaller(empty))
                                .setType(MethodDescriptor.MethodType.UNARY)
                                .setFullMethodName("dtmgimp.Dtm/NewGid")
                                .build(),
                        CallOptions.DEFAULT,
                        empty);
            }
        } finally {
            channel.shutdownNow();
        }
    }

    /// Without TLS, the client sends its default credentials.
    private static Connection amqp(boolean secure, String vhost) throws Exception {
        ConnectionFactory factory = new ConnectionFactory();
        factory.setHost("127.0.0.1");
        factory.setPort(node.port(secure ? "amqps" : "amqp"));
        factory.setVirtualHost(vhost);
        factory.setHandshakeTimeout((int) DEADLINE.toMillis());
        factory.setAutomaticRecoveryEnabled(false);
        if (secure) {
            factory.useSslProtocol(tls);
            factory.setSaslConfig(DefaultSaslConfig.EXTERNAL);
        }
        return factory.newConnection();
    }

    private static Map<String, Object> kafka(String listener) {
        Map<String, Object> settings =
                node.kafkaSettings(
                        ROOT,
                        "bootstrap.servers",
                        "127.0.0.1:" + node.port(listener),
                        "security.protocol",
                        listener.equals("kafka") ? "PLAINTEXT" : "SSL",
                        "ssl.keystore.location",
                        certificate.keyStore().toString(),
                        "ssl.keystore.password",
                        TestCertificate.PASSWORD,
                        "ssl.truststore.location",
                        certificate.trustStore().toString(),
                        "ssl.truststore.password",
                        TestCertificate.PASSWORD);
        settings.remove("sasl.jaas.config");
        return settings;
    }

    /// The record is larger than a client may send before its login.
    private static void produce(Map<String, Object> settings) throws Exception {
        try (KafkaProducer<String, String> producer =
                new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
            assertThat(
                            producer.send(new ProducerRecord<>("orders", "x".repeat(600_000)))
                                    .get()
                                    .hasOffset())
                    .isTrue();
        }
    }

    private static ZooKeeper zooKeeperWithCertificate() throws IOException {
        ZKClientConfig config = new ZKClientConfig();
        config.setProperty(ZKClientConfig.ENABLE_CLIENT_SASL_KEY, "false");
        config.setProperty(ZKClientConfig.SECURE_CLIENT, "true");
        config.setProperty(
                ZKClientConfig.ZOOKEEPER_CLIENT_CNXN_SOCKET,
                "org.apache.zookeeper.ClientCnxnSocketNetty");
        config.setProperty("zookeeper.ssl.keyStore.location", certificate.keyStore().toString());
        config.setProperty("zookeeper.ssl.keyStore.password", TestCertificate.PASSWORD);
        config.setProperty(
                "zookeeper.ssl.trustStore.location", certificate.trustStore().toString());
        config.setProperty("zookeeper.ssl.trustStore.password", TestCertificate.PASSWORD);
        ZooKeeper client =
                new ZooKeeper("127.0.0.1:" + node.port("zookeeper-tls"), 40_000, _ -> {}, config);
        Conditions.await("a session", DEADLINE, () -> client.getState().isConnected());
        return client;
    }

    private static String createZnode(ZooKeeper client) throws Exception {
        return client.create(
                "/login",
                new byte[0],
                ZooDefs.Ids.OPEN_ACL_UNSAFE,
                CreateMode.EPHEMERAL_SEQUENTIAL);
    }

    private static SeataWireClient seata(boolean secure) throws IOException {
        return secure
                ? new SeataWireClient(
                        tls.getSocketFactory().createSocket("127.0.0.1", node.port("seata")))
                : new SeataWireClient(node.port("seata"));
    }

    private static long failures(String listener) throws Exception {
        Matcher sample =
                Pattern.compile(
                                "mainstay_login_failures_total\\{listener=\""
                                        + listener
                                        + "\"} (\\d+)")
                        .matcher(node.asRoot("http", "GET", "/metrics", ""));
        assertThat(sample.find()).isTrue();
        return Long.parseLong(sample.group(1));
    }

    private interface Step {
        void run() throws Exception;
    }

    /// Uses every protocol without credentials, and asserts that `revoke` ends the access of open
    /// and of new connections.
    private static void assertAccessUntil(boolean secure, Step revoke) throws Exception {
        assertHttpStatus(200, secure);
        callGrpc(secure, "grpc");
        callGrpc(secure, "dtm-grpc");
        Map<String, Object> kafka = kafka(secure ? "kafka-tls" : "kafka");
        produce(kafka);
        Connection amqp = amqp(secure, "/");
        Admin admin = Admin.create(kafka);
        try (ZooKeeper zooKeeper = secure ? zooKeeperWithCertificate() : node.zooKeeper();
                var redis = new RawRedisSocket(socket("redis", secure));
                var stomp = new RawStompClient(socket("stomp", secure));
                SeataWireClient tm = seata(secure);
                SeataWireClient rm = seata(secure)) {
            amqp.createChannel().queueDeclare();
            assertThat(admin.listTopics().names().get()).contains("orders");
            createZnode(zooKeeper);
            // The stock client sends this word without an access key.
            assertThat(tm.registerTm("shop", "null")).isTrue();
            assertThat(rm.registerRm("shop")).isTrue();
            assertThat(tm.begin()).isNotEmpty();
            assertThat(redis.call("SET a b")).isEqualTo("+OK");

            stomp.connect("").call("SEND|destination:/topic/a");
            assertOnlyProgramsLogInOverWebSocket(secure);

            revoke.run();

            assertThat(stomp.error().header("message")).isEqualTo("connection_forced");

            assertThat(redis.read()).isEqualTo(RawRedisSocket.CLOSED);
            assertHttpStatus(401, secure);
            for (String listener : List.of("grpc", "dtm-grpc")) {
                assertThatThrownBy(() -> callGrpc(secure, listener))
                        .hasMessageContaining("UNAUTHENTICATED");
            }
            Conditions.await("the AMQP connection to close", DEADLINE, () -> !amqp.isOpen());
            assertThatThrownBy(() -> amqp(secure, "/"))
                    .isInstanceOf(AuthenticationFailureException.class);
            // Kafka's protocol has no error for this, so the node disconnects.
            assertThatThrownBy(
                            () ->
                                    admin.listTopics(new ListTopicsOptions().timeoutMs(1_000))
                                            .names()
                                            .get())
                    .isInstanceOf(ExecutionException.class);
            assertThatThrownBy(() -> createZnode(zooKeeper)).isInstanceOf(KeeperException.class);
            assertThatThrownBy(tm::begin).isInstanceOf(IOException.class);
        } finally {
            admin.close(Duration.ZERO);
            amqp.abort();
        }
    }

    @Test
    void aCertificateLogsInOnEveryPortUntilItsUserIsDeleted() throws Exception {
        assertHttpStatus(401, false);
        // The certificate of a deleted user does not fall back to this rule.
        open(ALL_PROTOCOLS.replace("'amqp',", ""), "127.0.0.1", "operator", "default");
        assertThat(get(true, "http").body()).contains("\"user\":\"shop\"");
        try (Admin admin = Admin.create(kafka("kafka.ssl"))) {
            // Without the certificate, a client of this listener is a SERVICE.
            admin.electLeaders(ElectionType.PREFERRED, Set.of()).partitions().get();
        }

        assertAccessUntil(true, () -> node.deleteUser(SHOP));
    }

    @Test
    void aNetworkRuleAdmitsClientsOfEveryProtocolUntilItIsRemoved() throws Exception {
        open(ALL_PROTOCOLS, "10.1.0.0/16", "operator", "default");
        assertHttpStatus(401, false, "X-Forwarded-For", "10.1.2.3");
        open(ALL_PROTOCOLS, "127.0.0.0/8", "operator", "default");

        assertAccessUntil(
                false,
                () ->
                        node.asRoot(
                                "http",
                                "PUT",
                                "/api/v1/access",
                                "{'close':" + ALL_PROTOCOLS + ",'networks':['127.0.0.0/8']}"));

        assertThat(node.asRoot("http", "GET", "/api/v1/access", ""))
                .contains("10.1.0.0/16")
                .doesNotContain("127.0.0.0");
    }

    @Test
    void credentialsDecideEvenIfTheyAreWrong() throws Exception {
        open(ALL_PROTOCOLS, "127.0.0.1", "operator", "default");
        long before = failures("eureka");

        assertThat(get(true, "http", "Authorization", SecuredNode.basic(ROOT)).body())
                .contains("\"user\":\"root\"");
        assertHttpStatus(401, true, "Authorization", "Bearer wrong");
        assertHttpStatus(401, false, "Authorization", "Unknown scheme");
        try (Admin admin = node.kafkaAdmin("nobody")) {
            assertThatThrownBy(() -> admin.listTopics().names().get())
                    .hasCauseInstanceOf(SaslAuthenticationException.class);
        }
        assertThatThrownBy(() -> node.amqp("nobody", "/"))
                .isInstanceOf(AuthenticationFailureException.class);

        assertThat(failures("eureka")).isEqualTo(before + 1);
        assertThat(List.of(failures("kafka"), failures("amqp"))).allMatch(count -> count > 0);
    }

    @Test
    void otherSitesAndProxiesGetNeitherTheCertificateNorTheAddress() throws Exception {
        open(ALL_PROTOCOLS, "127.0.0.1", "operator", "default");

        assertHttpStatus(200, true, "Sec-Fetch-Site", "same-origin", "User-Agent", "Mozilla/5.0");
        assertHttpStatus(401, true, "Sec-Fetch-Site", "cross-site");
        assertHttpStatus(401, false, "User-Agent", "Mozilla/5.0");
        assertHttpStatus(401, false, "X-Forwarded-For", "127.0.0.1");
        HttpRequest change =
                HttpRequest.newBuilder(
                                URI.create(
                                        node.url("http", "/api/v1/messaging/queues/forged")
                                                .replace("http:", "https:")))
                        .header("Origin", "https://other.example")
                        .PUT(HttpRequest.BodyPublishers.noBody())
                        .build();
        assertThat(https.send(change, HttpResponse.BodyHandlers.ofString()).body())
                .contains("cross-site");
    }

    @Test
    void aNetworkRuleGivesOnlyItsRoleAndItsNamespace() throws Exception {
        node.asRoot("http", "PUT", "/api/v1/users/app", "{'role':'SERVICE','home':'team-a'}");
        node.asRoot("rabbitmq", "PUT", "/api/vhosts/team-a", "");
        open("['amqp','eureka']", "127.0.0.1", "service", "team-a");
        open("['zookeeper']", "127.0.0.1", "viewer", "default");

        amqp(false, "team-a").close();
        open("['rabbitmq']", "127.0.0.1", "viewer", "team-a");
        assertThat(TestHttp.get(node.url("rabbitmq", "/api/vhosts")).body())
                .contains("\"name\":\"team-a\"")
                .doesNotContain("\"name\":\"/\"");
        assertThat(
                        TestHttp.call("PUT", node.url("rabbitmq", "/api/queues/team-a/new"), "{}")
                                .status())
                .isEqualTo(401);
        assertThatThrownBy(() -> amqp(false, "/")).isInstanceOf(IOException.class);
        assertThat(TestHttp.get(node.url("eureka", "/eureka/apps")).status()).isEqualTo(200);
        assertThat(TestHttp.get(node.url("eureka", "/ns/default/eureka/apps")).status())
                .isEqualTo(403);
        assertThat(get(false, "dtm").statusCode()).isEqualTo(401);
        try (ZooKeeper client = node.zooKeeper()) {
            assertThat(client.exists("/", false)).isNotNull();
            assertThatThrownBy(() -> createZnode(client))
                    .isInstanceOf(KeeperException.NoAuthException.class);
        }
        for (String invalid :
                List.of(
                        "'role':'admin'",
                        "'role':'viewer','namespace':'missing'",
                        "'namespace':'team-a'")) {
            assertThat(
                            node.http(
                                            ROOT,
                                            "http",
                                            "PUT",
                                            "/api/v1/access",
                                            "{'open':['kafka'],'networks':['10.0.0.0/8'],"
                                                    + invalid
                                                    + "}")
                                    .status())
                    .as(invalid)
                    .isEqualTo(400);
        }
    }

    @Test
    void anonymousZooKeeperClientsWorkInTheNamespaceOfTheirRule() throws Exception {
        node.asRoot("http", "PUT", "/api/v1/users/app", "{'role':'SERVICE','home':'team-a'}");
        open("['zookeeper']", "127.0.0.1", "service", "team-a");

        try (ZooKeeper anonymous = node.zooKeeper();
                ZooKeeper inDefault = node.zooKeeper(SHOP);
                ZooKeeper mistyped = node.zooKeeper()) {
            anonymous.addAuthInfo("digest", "for-acls:secret".getBytes(StandardCharsets.UTF_8));
            mistyped.addAuthInfo("digest", "shop:mistyped".getBytes(StandardCharsets.UTF_8));
            String path =
                    anonymous.create(
                            "/of-the-team",
                            new byte[0],
                            ZooDefs.Ids.OPEN_ACL_UNSAFE,
                            CreateMode.EPHEMERAL);

            node.asRoot(
                    "http", "GET", "/api/v1/coordination/znodes?namespace=team-a&path=" + path, "");
            assertThat(inDefault.exists(path, false)).isNull();
            assertThatThrownBy(() -> createZnode(mistyped))
                    .isInstanceOf(KeeperException.NoAuthException.class);
        }
    }

    @Test
    void delayedRejectionsArriveAndDoNotAffectValidClients() throws Exception {
        HttpRequest wrong =
                HttpRequest.newBuilder(URI.create(node.url("eureka", "/eureka/apps/SHOP")))
                        .header("Authorization", "Bearer wrong")
                        .POST(HttpRequest.BodyPublishers.ofString("{}"))
                        .build();
        long before = failures("eureka");

        List<CompletableFuture<HttpResponse<String>>> responses =
                Stream.generate(() -> https.sendAsync(wrong, HttpResponse.BodyHandlers.ofString()))
                        .limit(30)
                        .toList();

        node.amqp(SHOP, "/").close();
        assertThat(responses).allMatch(response -> response.join().statusCode() == 401);
        assertThat(failures("eureka")).isEqualTo(before + responses.size());
    }

    private static Map<String, Object> oauth(String subject, String audience) {
        return node.kafkaSettings(
                ROOT,
                "sasl.mechanism",
                "OAUTHBEARER",
                "sasl.login.callback.handler.class",
                "org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginCallbackHandler",
                // The default validator needs jose4j, which is not a dependency of the client.
                "sasl.oauthbearer.jwt.validator.class",
                "org.apache.kafka.common.security.oauthbearer.ClientJwtValidator",
                "sasl.oauthbearer.token.endpoint.url",
                provider.issuer() + "/token",
                "sasl.jaas.config",
                "org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule required clientId=\"%s\" clientSecret=\"any\" scope=\"%s\";"
                        .formatted(subject, audience));
    }

    @Test
    void kafkaClientsLogInWithATokenForThisAudienceAndAKnownUser() throws Exception {
        produce(oauth(SHOP, "kafka"));

        for (Map<String, Object> rejected :
                List.of(oauth(SHOP, "billing"), oauth("nobody", "kafka"))) {
            try (Admin admin = Admin.create(rejected)) {
                assertThatThrownBy(() -> admin.listTopics().names().get())
                        .hasCauseInstanceOf(SaslAuthenticationException.class);
            }
        }
    }

    @Test
    void aWrongCurrentPasswordCountsAsAFailedLogin() throws Exception {
        long before = failures("http");

        node.api(SHOP, "PUT /users/shop/password", "{'current':'mistyped'}", 403);

        assertThat(failures("http")).isEqualTo(before + 1);
    }

    private static void assertOnlyProgramsLogInOverWebSocket(boolean secure) throws Exception {
        for (String origin : List.of("", "|Origin: http://localhost:3000")) {
            try (var client = new RawStompClient(socket("stomp-ws", secure))) {
                assertThat(client.tryWebSocketConnect(origin, ""))
                        .isEqualTo(origin.isEmpty() ? "CONNECTED" : "ERROR");
            }
        }
    }

    private static Socket socket(String listener, boolean secure) throws Exception {
        return (secure ? tls.getSocketFactory() : SocketFactory.getDefault())
                .createSocket("127.0.0.1", node.port(listener));
    }
}
