package io.mainstay.it.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;

import io.mainstay.cli.CliJson;
import io.mainstay.it.EmbeddedNode;
import io.mainstay.it.InProcessCli;
import io.mainstay.server.backup.BackupRestorer;
import io.mainstay.server.config.ConfigLoader;
import io.mainstay.server.config.NodeConfig;
import io.mainstay.server.directory.DrillMarker;
import io.mainstay.server.node.RestoreVerifier;
import io.mainstay.server.node.ServerNode;
import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.SeaweedFs;
import io.mainstay.testkit.TestHttp;

import org.apache.kafka.clients.admin.Admin;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import redis.clients.jedis.Jedis;

import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;

/// Starts a drill with the configuration file of its source, and watches every server that the source calls.
@Tag("cluster-storage")
class DrillTest {

    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    /// Exceeds the interval of each call in this test.
    private static final Duration QUIET_TIME = Duration.ofSeconds(4);

    private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();
    private static final String PRODUCTION_HOST = "production.invalid";

    @TempDir Path directory;

    private final List<AutoCloseable> servers = new ArrayList<>();
    private final Set<String> targets = ConcurrentHashMap.newKeySet();
    private final Set<String> called = ConcurrentHashMap.newKeySet();
    private final Map<String, byte[]> objects = new ConcurrentHashMap<>();
    private final List<String> storeRequests = new CopyOnWriteArrayList<>();

    @AfterEach
    void stopServers() throws Exception {
        for (AutoCloseable server : servers) {
            server.close();
        }
    }

    @Test
    void drillWithTheProductionConfigurationAffectsNothing() throws Exception {
        List<String> settings = new ArrayList<>(SeaweedFs.settings(startObjectStore()));
        settings.addAll(
                List.of(
                        "object-store.segment-ms=100",
                        "consul.enabled=true",
                        "dns.enabled=true",
                        "dns.namespaces=default",
                        "gateway.port=0",
                        "etcd.enabled=true",
                        "transactions.retry-ms=50",
                        "transactions.retry-max-ms=200",
                        "eureka.peers=http://" + target("eureka") + "/eureka/",
                        "nacos.bridge.url=http://" + target("nacos") + "/nacos",
                        "rocketmq.bridge.name-servers=" + target("rocketmq"),
                        "documents.git.uri=http://" + target("git") + "/config.git",
                        "documents.git.poll-interval-ms=1000",
                        "traces.otlp-endpoint=http://" + target("traces") + "/v1/traces",
                        "traces.sample-ratio=1"));
        Path backup = directory.resolve("source.backup");
        Path backups = Files.createDirectory(directory.resolve("backups"));
        List<String> peers;
        try (var source = TestCluster.embedded(directory, 1, settings.toArray(String[]::new))) {
            source.join();
            EmbeddedNode original = source.node(1);
            fill(original);
            cli(original.httpUrl(), "backup " + backup);
            peers =
                    CliJson.list(source.status(), "nodes").stream()
                            .map(node -> String.valueOf(CliJson.member(node, "address")))
                            .toList();
            settings.remove("gateway.port=0");
            settings.addAll(productionSettings(original, peers, backups));
            Files.write(
                    configFile(),
                    settings.stream().map(each -> each.replaceFirst("=(.*)", ": '$1'")).toList());
            try (ServerNode drill = restoreDrill(backup, "beside")) {
                assertSeparate(drill, original);
            }
        }

        peers.forEach(peer -> listen("peer " + peer, URI.create("tcp://" + peer).getPort()));
        called.clear();
        storeRequests.clear();
        try (ServerNode drill = restoreDrill(backup, "alone")) {
            String url = drill.addresses().get("http");
            scheduleJob(url, "new-job");
            Instant quietUntil = Instant.now().plus(QUIET_TIME);
            assertThat(cli(url, "topic consume cold")).contains("tiered");
            cli(url, "topic produce cold later");
            cli(url, "topic create old --set retention.ms=1 --set segment.ms=1");
            cli(url, "topic produce old kept");
            cli(url, "queue create unused --argument x-expires=1");
            assertThat(TestHttp.get(drill.addresses().get("gateway") + "/up").status())
                    .isGreaterThan(499);
            Path second = directory.resolve("drill.backup");
            cli(url, "backup " + second);
            Conditions.await("the quiet time", TIMEOUT, () -> Instant.now().isAfter(quietUntil));
            assertThat(cli(url, "topic consume old")).contains("kept");
            assertThat(cli(url, "queue list")).contains("unused");
            restore(second, directory.resolve("from-drill"));
            assertThat(DrillMarker.exists(directory.resolve("from-drill"))).isTrue();
        }
        assertThat(called).isEmpty();
        assertThat(storeRequests).containsOnly("GET");
        assertThat(backups).isEmptyDirectory();
    }

    /// Stores what makes a node call others, and waits until the source has made each call.
    private void fill(EmbeddedNode node) throws Exception {
        String url = node.httpUrl();
        TestHttp.call(
                "POST",
                node.addresses().get("dtm") + "/api/dtmsvr/submit",
                """
                {"gid": "decided", "trans_type": "msg", "steps": [{"action": "http://%s/"}], "payloads": ["{}"]}"""
                        .formatted(target("branch")));
        scheduleJob(url, "job");
        put(
                node.addresses().get("consul") + "/v1/agent/service/register",
                "{\"Name\":\"web\",\"Check\":{\"TCP\":\"%s\",\"Interval\":\"1s\"}}"
                        .formatted(target("consul check")));
        cli(url, "route create up http://" + target("upstream") + " --when Path=/up");
        cli(
                url,
                "topic create cold --set remote.storage.enable=true --set local.retention.ms=1 --set max.message.bytes=8000000");
        // Too large for the cache that a replay fills.
        Path record = Files.writeString(directory.resolve("record"), "tiered".repeat(500_000));
        cli(url, "topic produce cold --format raw --file " + record);
        Conditions.await(
                "the gateway's call",
                TIMEOUT,
                () ->
                        node.addresses().get("gateway") instanceof String gateway
                                && TestHttp.get(gateway + "/up").status() > 0
                                && called.contains("upstream"));
        Conditions.await(
                "a call of each of " + targets, TIMEOUT, () -> called.containsAll(targets));
        Conditions.await(
                "the eviction",
                TIMEOUT,
                () ->
                        TestHttp.get(url + "/metrics")
                                .body()
                                .lines()
                                .anyMatch(
                                        line ->
                                                line.matches(
                                                        "mainstay_tier_evicted_bytes.* [1-9].*")));
    }

    /// Retries, because the node rejects a due time that passed while the request was in flight.
    private void scheduleJob(String url, String name) {
        String job = "{\"schedule\":\"%s\",\"target\":\"http://" + target(name) + "/\"}";
        Conditions.await(
                "a job",
                TIMEOUT,
                () ->
                        TestHttp.call(
                                                "PUT",
                                                url + "/api/v1/jobs/" + name,
                                                job.formatted(Instant.now().plusSeconds(1)))
                                        .status()
                                == 200);
    }

    private static List<String> productionSettings(
            EmbeddedNode node, List<String> peers, Path backups) {
        List<String> settings = new ArrayList<>();
        node.addresses()
                .forEach(
                        (id, url) -> {
                            if (!id.equals("nacos-grpc")) {
                                settings.add(id + ".port=" + URI.create(url).getPort());
                            }
                        });
        settings.addAll(
                List.of(
                        "journal.segment-bytes=16MiB",
                        "cluster.nodes=" + String.join(",", peers),
                        "cluster.secret=a-secret-of-twenty-characters",
                        "cluster.address=" + peers.getFirst(),
                        "advertised-host=" + PRODUCTION_HOST,
                        "redis.advertised-host=" + PRODUCTION_HOST + ":6379",
                        "kafka.listeners=PLAINTEXT://:"
                                + URI.create("tcp://" + peers.getLast()).getPort(),
                        "kafka.advertised-listeners=kafka://" + PRODUCTION_HOST + ":9092",
                        "zookeeper.tree-ports=" + node.zooKeeperPort(),
                        "backup.folder=" + backups));
        return settings;
    }

    private static void assertSeparate(ServerNode drill, EmbeddedNode original) throws Exception {
        Map<String, String> addresses = drill.addresses();
        assertThat(addresses.keySet())
                .containsAll(original.addresses().keySet())
                .contains("kafka.plaintext", "zookeeper-tree-2");
        assertThat(drill.listenerFailures()).singleElement().asString().contains("drill");
        assertThat(cli(addresses.get("http"), "status")).contains("drill");
        URI kafka = URI.create(addresses.get("kafka"));
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", kafka.getAuthority()))) {
            assertThat(admin.describeCluster().nodes().get())
                    .map(broker -> broker.host() + ":" + broker.port())
                    .containsExactly(kafka.getAuthority());
        }
        URI redis = URI.create(addresses.get("redis"));
        try (Jedis jedis = new Jedis(redis.getHost(), redis.getPort())) {
            assertThat(jedis.clusterNodes().lines())
                    .singleElement()
                    .asString()
                    .contains(redis.getAuthority());
        }
        assertThat(TestHttp.get(addresses.get("http") + "/api/v1/cluster").body())
                .doesNotContain(":" + original.kafkaPort() + "\"");
    }

    private Path configFile() {
        return directory.resolve("production.yaml");
    }

    /// Like `restore --drill`, which loads its configuration before the marker exists.
    private ServerNode restoreDrill(Path backup, String name) throws Exception {
        Path data = directory.resolve(name);
        Map<String, String> flags = Map.of("data.dir", data.toString());
        NodeConfig unmarked = ConfigLoader.load(configFile(), flags, Map.of());
        restore(backup, data);
        DrillMarker.write(data);
        RestoreVerifier.verify(unmarked);
        return ServerNode.start(ConfigLoader.load(configFile(), flags, Map.of()));
    }

    private static void restore(Path backup, Path data) throws IOException {
        try (InputStream in = Files.newInputStream(backup)) {
            BackupRestorer.restoreInto(data, in, "backup");
        }
    }

    private static String cli(String url, String arguments) {
        var result = new InProcessCli(Map.of("MAINSTAY_SERVER", url)).run(arguments.split(" "));
        assertThat(result.exitCode()).as(result.out() + result.err()).isZero();
        return result.out();
    }

    private static void put(String url, String json) throws Exception {
        TestHttp.Response response = TestHttp.call("PUT", url, json);
        assertThat(response.status()).as(response.body()).isEqualTo(200);
    }

    /// Returns the address of a new server that notes its connections.
    private String target(String name) {
        targets.add(name);
        return "127.0.0.1:" + listen(name, 0);
    }

    private int listen(String name, int port) {
        try {
            ServerSocket server = new ServerSocket(port, 50, LOOPBACK);
            servers.add(server);
            Thread.startVirtualThread(() -> noteConnections(name, server));
            return server.getLocalPort();
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }

    private void noteConnections(String name, ServerSocket server) {
        try {
            while (true) {
                server.accept().close();
                called.add(name);
            }
        } catch (IOException e) {
            assertThat(server.isClosed()).as(e.toString()).isTrue();
        }
    }

    private int startObjectStore() throws IOException {
        HttpServer server = HttpServer.create(new InetSocketAddress(LOOPBACK, 0), 0);
        server.createContext("/", this::serveObject);
        server.start();
        servers.add(() -> server.stop(0));
        return server.getAddress().getPort();
    }

    private void serveObject(HttpExchange exchange) throws IOException {
        try (exchange) {
            storeRequests.add(exchange.getRequestMethod());
            String key = exchange.getRequestURI().getPath().replaceFirst("/mainstay/?", "");
            String range = exchange.getRequestHeaders().getFirst("Range");
            if (exchange.getRequestMethod().equals("PUT")) {
                objects.put(key, exchange.getRequestBody().readAllBytes());
                exchange.sendResponseHeaders(200, -1);
            } else if (exchange.getRequestMethod().equals("DELETE")) {
                objects.remove(key);
                exchange.sendResponseHeaders(204, -1);
            } else if (key.isEmpty()) {
                respond(exchange, 200, list(exchange.getRequestURI().getQuery()).getBytes(UTF_8));
            } else if (objects.get(key) instanceof byte[] content) {
                String[] bounds = range.split("[=-]");
                int end = Math.min(content.length, Integer.parseInt(bounds[2]) + 1);
                respond(
                        exchange,
                        206,
                        Arrays.copyOfRange(content, Integer.parseInt(bounds[1]), end));
            } else {
                exchange.sendResponseHeaders(404, -1);
            }
        }
    }

    private String list(String query) {
        String prefix = query.replaceFirst(".*prefix=([^&]*).*", "$1");
        return objects.keySet().stream()
                .filter(key -> key.startsWith(prefix))
                .map(key -> "<Contents><Key>" + key + "</Key></Contents>")
                .collect(
                        Collectors.joining(
                                "", "<List><IsTruncated>false</IsTruncated>", "</List>"));
    }

    private static void respond(HttpExchange exchange, int status, byte[] body) throws IOException {
        exchange.sendResponseHeaders(status, body.length);
        exchange.getResponseBody().write(body);
    }
}
