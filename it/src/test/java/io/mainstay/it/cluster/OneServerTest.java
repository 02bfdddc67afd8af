package io.mainstay.it.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.platform.sim.LongTest;
import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.NodeProcess;
import io.mainstay.testkit.TestHttp;
import io.mainstay.testkit.network.ProxiedNetwork;
import io.mainstay.testkit.network.TestNetwork;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.yaml.snakeyaml.Yaml;

import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.regex.Pattern;

/// Tests that a node which has lost contact with the others neither serves old state as current, nor
/// applies a write that its client has since replaced.
@LongTest
class OneServerTest {

    /// The routes that an isolated node serves from its own state, as the manual says. None returns
    /// a stored value that an application would take for current.
    private static final Pattern LOCAL_ROUTES =
            Pattern.compile(
                    String.join(
                            "|",
                            // Status, and event streams, which do not end.
                            "(cluster|overview|history|traffic|session|openapi.yaml|backup).*",
                            ".*/(events|stream).*|events|redis/shards",
                            "messaging/(connections|channels|consumers).*",
                            // What applications keep using during a partition.
                            "(registry|gateway|documents|document-namespaces).*",
                            // Definitions. The last line depends on them while nothing is declared.
                            "(access|users|namespaces).*",
                            "messaging/(acls|bindings|definitions|exchanges|permissions|policies).*",
                            "messaging/(queues|quotas|topic|user-limits|vhost).*",
                            "messaging/(groups/.group.|jms/scheduled.*|jms/subscriptions)"));

    private static TestNetwork network;
    private static TestCluster<NodeProcess> cluster;

    /// One key of a protocol in which a write replaces a value.
    ///
    /// @param write the method, the path and the body, in which `VALUE` stands for the value
    private record Register(String listener, String write, String read) {

        String request(String value) {
            String[] parts = write.replace("VALUE", value).replace('\'', '"').split(" ", 3);
            return listener.equals("redis")
                    ? write.replace("VALUE", value) + "\r\n"
                    : "%s %s HTTP/1.1\r\nHost: localhost\r\nContent-Type: %s\r\nContent-Length: %d\r\n\r\n%s"
                            .formatted(
                                    parts[0],
                                    parts[1],
                                    listener.equals("nacos")
                                            ? "application/x-www-form-urlencoded"
                                            : "application/json",
                                    parts[2].length(),
                                    parts[2]);
        }

        Socket send(NodeProcess node, String value) throws IOException {
            Socket socket = new Socket("127.0.0.1", node.port(listener));
            socket.setSoTimeout((int) Workload.DEADLINE.toMillis());
            socket.getOutputStream().write(request(value).getBytes(StandardCharsets.UTF_8));
            return socket;
        }

        void set(NodeProcess node, String value) {
            Conditions.await(
                    write,
                    Workload.DEADLINE,
                    () -> {
                        try (Socket socket = send(node, value)) {
                            return firstLine(socket).matches("\\+OK|HTTP/1.1 20.*");
                        }
                    });
        }

        String get(NodeProcess node) throws Exception {
            if (listener.equals("redis")) {
                return String.valueOf(RedisProbe.call(node, read));
            }
            String[] parts = (read + " ").split(" ", 3);
            String url = "http://127.0.0.1:" + node.port(listener) + parts[1];
            return TestHttp.call(parts[0], url, parts[2].strip().replace('\'', '"')).body();
        }
    }

    // The values are also valid as Base64.
    private static final List<Register> REGISTERS =
            List.of(
                    new Register("redis", "SET key VALUE", "GET key"),
                    new Register(
                            "etcd",
                            "POST /v3/kv/put {'key':'aw==','value':'VALUE'}",
                            "POST /v3/kv/range {'key':'aw=='}"),
                    new Register("consul", "PUT /v1/kv/key VALUE", "GET /v1/kv/key?raw"),
                    new Register(
                            "nacos",
                            "POST /nacos/v1/cs/configs dataId=a&group=G&content=VALUE",
                            "GET /nacos/v1/cs/configs?dataId=a&group=G"),
                    new Register(
                            "http",
                            "PUT /api/v1/gateway/routes/r {'uri':'lb://a','predicates':['Path=/VALUE']}",
                            "GET /api/v1/gateway/routes/r"));

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        network = new ProxiedNetwork(3, directory);
        cluster =
                TestCluster.threeVoters(
                        directory,
                        network.hosts(),
                        "cluster.replicas=true",
                        "etcd.enabled=true",
                        "consul.enabled=true",
                        "gateway.port=0");
        REGISTERS.forEach(register -> register.set(cluster.node(3), "init"));
        cluster.awaitBalanced();
    }

    @AfterEach
    void heal() {
        network.heal();
        cluster.awaitHealth();
    }

    @AfterAll
    static void stop() {
        cluster.close();
        network.close();
    }

    private static String firstLine(Socket socket) throws IOException {
        StringBuilder line = new StringBuilder();
        for (int next; (next = socket.getInputStream().read()) > '\r'; ) {
            line.append((char) next);
        }
        return line.toString();
    }

    private static NodeProcess isolateThirdNode() {
        for (int other = 0; other < 2; other++) {
            network.cut(2, other);
            network.cut(other, 2);
        }
        NodeProcess alone = cluster.node(3);
        Conditions.await(
                "a failed read",
                Workload.DEADLINE,
                () ->
                        TestHttp.get(alone.httpUrl() + "/api/v1/coordination/counters").status()
                                == 503);
        return alone;
    }

    /// The clients keep their connections, as Lettuce and Nacos's client do after a timeout.
    @Test
    void writesAtAnIsolatedNodeDoNotOverwriteLaterOnes() throws Exception {
        NodeProcess alone = isolateThirdNode();
        REGISTERS.forEach(register -> register.set(cluster.node(1), "warm"));
        List<Socket> waiting = new ArrayList<>();
        for (Register register : REGISTERS) {
            waiting.add(register.send(alone, "late"));
        }
        // The timeout of the clients.
        Thread.sleep(2_000);
        REGISTERS.forEach(register -> register.set(cluster.node(1), "last"));
        network.heal();

        for (Socket socket : waiting) {
            try (socket) {
                assertThat(firstLine(socket)).doesNotMatch("\\+OK|HTTP/1.1 20.*");
            }
        }
        cluster.awaitHealth();
        for (Register register : REGISTERS) {
            assertThat(register.get(alone)).as(register.write).contains("last");
        }
    }

    /// Fails for a new route that reads without a barrier.
    @Test
    void isolatedNodeServesOnlyTheDocumentedRoutes() throws Exception {
        String specification =
                TestHttp.get(cluster.node(1).httpUrl() + "/api/v1/openapi.yaml").body();
        Map<String, Map<String, Map<String, ?>>> api = new Yaml().load(specification);
        NodeProcess alone = isolateThirdNode();

        Set<String> served = new ConcurrentSkipListSet<>();
        List<Future<?>> calls = new ArrayList<>();
        try (ExecutorService threads = Executors.newFixedThreadPool(40)) {
            api.get("paths")
                    .forEach(
                            (path, methods) -> {
                                if (methods.containsKey("get") && !isLocal(path)) {
                                    calls.add(threads.submit(() -> probe(alone, path, served)));
                                }
                            });
        }
        for (Future<?> call : calls) {
            call.get();
        }
        assertThat(calls).hasSizeGreaterThan(30);
        assertThat(String.join("\n", served)).isEmpty();

        String lookup = alone.httpUrl() + "/api/v1/coordination/caches/prices/1";
        assertThat(TestHttp.call("POST", lookup, "{}").status()).isEqualTo(503);
    }

    private static boolean isLocal(String path) {
        return !path.startsWith("/api/v1/")
                || LOCAL_ROUTES.matcher(path.substring("/api/v1/".length())).matches();
    }

    private static boolean probe(NodeProcess node, String path, Set<String> served)
            throws Exception {
        int status =
                TestHttp.get(node.httpUrl() + path.replaceAll("\\{\\w+}", "1") + "?key=1&name=1")
                        .status();
        return status != 503 && served.add(path + " " + status);
    }
}
