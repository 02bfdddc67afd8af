package io.mainstay.it;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;

import io.mainstay.client.ClientOptions;
import io.mainstay.client.MainstayClient;
import io.mainstay.client.Subscription;
import io.mainstay.it.consul.ConsulClient;
import io.mainstay.kernel.cluster.SlotMap;
import io.mainstay.kernel.group.GroupKind;
import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.ReservedPorts;
import io.mainstay.testkit.TestHttp;
import io.mainstay.testkit.TestNode;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Hashtable;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import javax.naming.NamingException;
import javax.naming.ServiceUnavailableException;
import javax.naming.directory.InitialDirContext;

/// A node that cannot load the snapshot of one services group reports an error for that group's
/// services and keys, and serves the other services.
@Tag("registry")
class IncompleteRegistryTest {

    private static final Duration DEADLINE = Duration.ofMinutes(1);

    // The first two slots belong to the first two services groups.
    private static final String AFFECTED = serviceInSlot(0);
    private static final String UNAFFECTED = serviceInSlot(1);
    private static final List<String> SERVICES = List.of(AFFECTED, UNAFFECTED);

    @TempDir Path directory;
    private final int gatewayPort = ReservedPorts.reserve();
    private HttpServer backend;

    private static String serviceInSlot(int slot) {
        return "shop"
                + IntStream.iterate(0, i -> i + 1)
                        .filter(i -> SlotMap.slotOf("default", "SHOP" + i) == slot)
                        .findFirst()
                        .orElseThrow();
    }

    @BeforeEach
    void startBackend() throws IOException {
        backend = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        backend.createContext(
                "/",
                exchange -> {
                    exchange.sendResponseHeaders(200, -1);
                    exchange.close();
                });
        backend.start();
    }

    @AfterEach
    void stopBackend() {
        backend.stop(0);
    }

    private TestNode start() {
        return EmbeddedNode.start(
                directory,
                ConsulClient.ENABLED,
                "etcd.enabled=true",
                "dns.enabled=true",
                "dns.namespaces=default",
                "gateway.port=" + gatewayPort);
    }

    @Test
    void servicesOfACorruptSnapshotGetAnErrorInsteadOfAnEmptyList() throws Exception {
        try (TestNode node = start()) {
            registerServices(node);
            forceSnapshot(node);
        }
        Path snapshot = snapshots().getLast();
        byte[] intact = Files.readAllBytes(snapshot);
        Files.write(snapshot, new byte[100]);

        try (TestNode node = start()) {
            assertThat(wholeRegistryStatuses(node)).containsExactly(503, 503, 503, 500);
            assertUnavailable(node, AFFECTED);
            assertServed(node, UNAFFECTED);
            assertSubscribersWait(node, AFFECTED, UNAFFECTED);
            assertThat(staleKeyStatuses(node)).containsExactly(500, 500, 500, 503);
            String watch = "{\"create_request\":{\"key\":\"YQ==\"}}";
            assertThat(TestHttp.call("POST", url(node, "etcd") + "/v3/watch", watch).body())
                    .contains("could not load")
                    .doesNotContain("created");
        }

        Files.write(snapshot, intact);
        try (TestNode node = start()) {
            assertThat(wholeRegistryStatuses(node)).containsOnly(200);
            assertThat(staleKeyStatuses(node)).containsOnly(200);
            for (String service : SERVICES) {
                assertServed(node, service);
            }
        }
    }

    private void registerServices(TestNode node) throws IOException {
        for (String service : SERVICES) {
            new ConsulClient(node)
                    .register(
                            "{'Name':'%s','Address':'127.0.0.1','Port':%d}",
                            service, backend.getAddress().getPort());
        }
        // With `use404`, a service without instances differs from one that is unavailable.
        Path routes =
                Files.writeString(
                        directory.resolve("routes.yml"),
                        """
                        spring.cloud.gateway:
                          loadbalancer.use404: true
                          discovery.locator.enabled: true
                          discovery.locator.lower-case-service-id: true
                        """);
        CliRunner.Result imported =
                new InProcessCli(Map.of())
                        .run("route", "import", routes.toString(), "--server", node.httpUrl());
        assertThat(imported.exitCode()).as(imported.err()).isZero();
    }

    /// Writes Consul keys, which are in the first services group.
    private void forceSnapshot(TestNode node) {
        String value = "x".repeat(500_000);
        Conditions.await(
                "a snapshot",
                DEADLINE,
                () -> {
                    new ConsulClient(node).put("kv/filler", value);
                    return !snapshots().isEmpty();
                });
    }

    private List<Path> snapshots() throws IOException {
        try (Stream<Path> files =
                Files.list(directory.resolve("data/snapshots/" + GroupKind.SERVICES.id(1)))) {
            return files.filter(file -> file.toString().endsWith(".state")).sorted().toList();
        }
    }

    private static List<Integer> wholeRegistryStatuses(TestNode node) throws Exception {
        return List.of(
                status(node.eurekaUrl() + "apps"),
                status(node.eurekaUrl() + "apps/delta"),
                status(node.httpUrl() + "/api/v1/registry/services"),
                status(url(node, "consul") + "/v1/catalog/services?stale"));
    }

    private static List<Integer> staleKeyStatuses(TestNode node) throws Exception {
        String consul = url(node, "consul");
        String serializable = "{\"key\":\"YQ==\",\"serializable\":true}";
        return List.of(
                status(consul + "/v1/kv/filler?stale"),
                status(consul + "/v1/kv/?stale&keys&index=1&wait=1s"),
                status(consul + "/v1/session/list?stale"),
                TestHttp.call("POST", url(node, "etcd") + "/v3/kv/range", serializable).status());
    }

    private static List<String> lookups(TestNode node, String service) {
        return List.of(
                node.eurekaUrl() + "apps/" + service,
                node.httpUrl() + "/api/v1/registry/services/" + service,
                url(node, "consul") + "/v1/health/service/" + service + "?stale",
                url(node, "nacos") + "/nacos/v1/ns/instance/list?serviceName=" + service);
    }

    private void assertServed(TestNode node, String service) throws Exception {
        for (String lookup : lookups(node, service)) {
            TestHttp.Response response = TestHttp.get(lookup);
            assertThat(response.status()).as(lookup).isEqualTo(200);
            assertThat(response.body()).as(lookup).contains("127.0.0.1");
        }
        assertThat(gatewayStatus(service)).isEqualTo(200);
        assertThat(resolve(node, service)).isEqualTo("127.0.0.1");
    }

    private void assertUnavailable(TestNode node, String service) throws Exception {
        for (String lookup : lookups(node, service)) {
            assertThat(status(lookup)).as(lookup).isIn(500, 503);
        }
        assertThat(gatewayStatus(service)).isEqualTo(503);
        // The JDK reports SERVFAIL with this exception, and NXDOMAIN with another.
        assertThatThrownBy(() -> resolve(node, service))
                .isInstanceOf(ServiceUnavailableException.class);
    }

    /// Waits until the gateway listens, which it does once it has its routes.
    private int gatewayStatus(String service) {
        String url = "http://127.0.0.1:" + gatewayPort + "/" + service + "/";
        return Conditions.awaitValue("the gateway", DEADLINE, () -> status(url));
    }

    /// First pushes are sent in the order of the subscriptions.
    private static void assertSubscribersWait(TestNode node, String unavailable, String served) {
        ClientOptions options =
                ClientOptions.builder().addresses("127.0.0.1:" + node.grpcPort()).build();
        try (MainstayClient client = MainstayClient.connect(options)) {
            Subscription connected = client.subscribe(served);
            Conditions.await("a connection", DEADLINE, () -> connected.view().live());
            Subscription first = client.subscribe(unavailable);
            connected.close();
            Subscription second = client.subscribe(served);
            Conditions.await("the later push", DEADLINE, () -> second.view().live());
            assertThat(second.view().instances()).hasSize(1);
            assertThat(first.view().known()).isFalse();
        }
    }

    @SuppressWarnings("BanJNDI") // Reads only DNS records, from the test's own node.
    private static Object resolve(TestNode node, String service) throws NamingException {
        InitialDirContext dns =
                new InitialDirContext(
                        new Hashtable<>(
                                Map.of(
                                        "java.naming.factory.initial",
                                        "com.sun.jndi.dns.DnsContextFactory",
                                        "com.sun.jndi.dns.timeout.initial",
                                        "60000",
                                        "java.naming.provider.url",
                                        "dns://127.0.0.1:" + node.port("dns"))));
        try {
            return dns.getAttributes(service + ".service.consul", new String[] {"A"})
                    .get("A")
                    .get();
        } finally {
            dns.close();
        }
    }

    private static String url(TestNode node, String listener) {
        return "http://127.0.0.1:" + node.port(listener);
    }

    private static int status(String url) throws Exception {
        return TestHttp.get(url).status();
    }
}
