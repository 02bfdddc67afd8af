package io.mainstay.it.nacos;

import static io.mainstay.it.nacos.NamingApi.IP;
import static io.mainstay.it.nacos.NamingApi.await;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;

import io.mainstay.client.ClientOptions;
import io.mainstay.client.Instance;
import io.mainstay.client.MainstayClient;
import io.mainstay.testkit.NodeProcess;
import io.mainstay.testkit.ReservedPorts;
import io.mainstay.testkit.TestHttp;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Stock naming clients against a node in another process.
class NacosNamingClientsTest {

    private static NodeProcess node;
    private static NamingApi api;
    private static int gatewayPort;

    @BeforeAll
    static void start(@TempDir Path home) {
        gatewayPort = ReservedPorts.reserve();
        node =
                NodeProcess.start(
                        home,
                        "nacos.naming.grace-ms=0",
                        "seata.registry.types=nacos",
                        "gateway.port=" + gatewayPort);
        api = new NamingApi(node.nacosAddress());
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    private static StockNacosClient connect() {
        return StockNacosClient.naming(NacosClientVersion.V3, node.nacosAddress());
    }

    private static MainstayClient connectStreaming() {
        return MainstayClient.connect(
                ClientOptions.builder().addresses(List.of("127.0.0.1:" + node.grpcPort())).build());
    }

    private static Object instance(StockNacosClient client, int port, Map<String, ?> properties) {
        Map<String, Object> all = new HashMap<>(Map.of("ip", IP, "port", port));
        all.putAll(properties);
        return client.bean("api.naming.pojo.Instance", all);
    }

    @ParameterizedTest
    @EnumSource
    void subscriberSeesItsNamespaceGroupSpellingAndCluster(NacosClientVersion version)
            throws Exception {
        try (var client =
                StockNacosClient.naming(version, node.nacosAddress(), "namespace=ns" + version)) {
            String other =
                    "POST /v1/ns/instance ephemeral=false ip=" + IP + " namespaceId=ns" + version;
            api.ok(other + " port=2 serviceName=shop@@Web clusterName=west");
            api.ok(other + " port=3 serviceName=shop@@web clusterName=east");
            api.ok(other + " port=4 serviceName=Web clusterName=east");
            api.ok(other + "x port=5 serviceName=shop@@Web clusterName=east");
            Map<String, Object> properties =
                    Map.of(
                            "clusterName",
                            "east",
                            "weight",
                            250.125,
                            "metadata",
                            Map.of("版本", "\"1\" 😀"));
            Object instance = instance(client, 1, properties);
            client.call("registerInstance", "Web", "shop", instance);

            NamingWatcher watcher =
                    new NamingWatcher(client, "Web", "shop", new ArrayList<>(List.of("east")));
            assertThat(watcher.awaitPorts(1).getFirst())
                    .containsAllEntriesOf(properties)
                    .containsEntry("serviceName", "shop@@Web");
            assertThat(
                            NamingWatcher.ports(
                                    StockNacosClient.toMaps(
                                            client.call("getAllInstances", "Web", "shop", false))))
                    .containsExactly(1, 2);
            assertThat(
                            client.invoke(
                                    client.call(
                                            "getServicesOfServer", 1, Integer.MAX_VALUE, "shop"),
                                    "getData"))
                    .isEqualTo(List.of("Web", "web"));
            assertThat(client.call("getServerStatus")).isEqualTo("UP");

            client.call("deregisterInstance", "Web", "shop", instance);
            watcher.awaitPorts();
        }
    }

    @Test
    void connectionOwnsOneSetPerServiceUntilItCloses() throws Exception {
        try (var reader = connect()) {
            NamingWatcher watcher;
            try (var owner = connect()) {
                owner.call("registerInstance", "batch", IP, 1);
                watcher = new NamingWatcher(reader, "batch");
                owner.call("registerInstance", "batch", IP, 2);
                assertThat(api.ports("batch")).containsExactly(2);
                List<Object> batch =
                        List.of(instance(owner, 3, Map.of()), instance(owner, 4, Map.of()));
                owner.call(
                        "batchRegisterInstance", "batch", "DEFAULT_GROUP", new ArrayList<>(batch));
                watcher.awaitPorts(3, 4);
                owner.call(
                        "batchDeregisterInstance", "batch", "DEFAULT_GROUP", batch.subList(0, 1));
                watcher.awaitPorts(4);
                assertThat(watcher.history()).noneMatch(List::isEmpty);
            }
            watcher.awaitPorts();
        }
    }

    @Test
    void instanceOfALiveConnectionSurvivesItsPredecessorAndAnEviction() throws Exception {
        try (var old = connect();
                var successor = connect()) {
            old.call("registerInstance", "redeployed", IP, 1);
            successor.call("registerInstance", "redeployed", IP, 1);
            old.call("deregisterInstance", "redeployed", IP, 1);
            assertThat(api.ports("redeployed")).containsExactly(1);

            deleteFirstInstance("redeployed");
            await(
                    "a new registration",
                    () ->
                            !((List<?>) successor.call("getAllInstances", "redeployed", false))
                                    .isEmpty());
        }
    }

    @Test
    void operatorsChangesArePushedAndSurviveARegistration() throws Exception {
        try (var client = connect()) {
            client.call("registerInstance", "tuned", IP, 1);
            NamingWatcher watcher = new NamingWatcher(client, "tuned");
            String target = " /v1/ns/instance serviceName=tuned port=1 ip=" + IP;
            api.ok("PUT" + target + " weight=500 metadata=lane=gray");
            client.call(
                    "registerInstance",
                    "tuned",
                    instance(client, 1, Map.of("healthy", false, "metadata", Map.of("v", "2"))));
            watcher.awaitAll("metadata", Map.of("lane", "gray", "v", "2"));
            assertThat(watcher.awaitPorts(1).getFirst())
                    .containsEntry("weight", 500.0)
                    .containsEntry("healthy", false);
            api.ok("PUT /v1/ns/service serviceName=tuned protectThreshold=0.5");
            watcher.awaitAll("healthy", true);
            api.ok("PATCH" + target + " enabled=false");
            watcher.awaitPorts();
            api.ok("PATCH" + target + " enabled=true");
            watcher.awaitAll("weight", 500.0);
        }
    }

    @Test
    void persistentInstanceThatMayNotBeProbedIsReported() throws Exception {
        // Host names are never probed.
        String instance =
                " /v1/ns/instance serviceName=BY-HOST-NAME ip=localhost port=1 ephemeral=false";
        api.ok("POST" + instance);
        await("the problem", NacosNamingClientsTest::reportsUnprobedInstances);
        api.ok("DELETE" + instance);
        await("the end of the problem", () -> !reportsUnprobedInstances());
    }

    /// Looks for one service, because other tests leave such instances on the node.
    private static boolean reportsUnprobedInstances() throws Exception {
        String overview = TestHttp.get(node.httpUrl() + "/api/v1/overview").body();
        return JsonMapper.shared().readTree(overview).findParents("code").stream()
                .filter(problem -> problem.get("code").asString().equals("nacos-probe-not-allowed"))
                .anyMatch(problem -> problem.toString().contains("BY-HOST-NAME"));
    }

    @Test
    void persistentInstanceOutlivesItsClientAndIsProbed() throws Exception {
        int port = ReservedPorts.reserve();
        Map<String, Object> persistent = Map.of("ip", "127.0.0.1", "ephemeral", false);
        try (var owner = connect()) {
            owner.call("registerInstance", "db", instance(owner, port, persistent));
        }
        try (var client = connect()) {
            NamingWatcher watcher = new NamingWatcher(client, "db");
            watcher.awaitAll("healthy", false);
            try (var _ = new ServerSocket(port, 50, InetAddress.getLoopbackAddress())) {
                watcher.awaitAll("healthy", true);
            }
            assertThat(
                            api.call(
                                            "POST /v1/ns/instance serviceName=db ip=127.0.0.1 port="
                                                    + port)
                                    .status())
                    .isEqualTo(400);
            api.ok(
                    "PUT /v1/ns/cluster serviceName=db clusterName=DEFAULT healthChecker={'type':'NONE'}");
            api.ok(
                    "PUT /v1/ns/health/instance serviceName=db healthy=false ip=127.0.0.1 port="
                            + port);
            assertThat(api.ok("GET /v1/ns/instance serviceName=db ip=127.0.0.1 port=" + port))
                    .contains("\"healthy\":false");
            client.call("deregisterInstance", "db", instance(client, port, persistent));
            watcher.awaitPorts();
        }
    }

    @Test
    void formerOwnerDoesNotDeregisterAPersistentInstance() throws Exception {
        String request =
                "{'serviceName':'pinned','type':'%s','instance':{'ip':'" + IP + "','port':1}}";
        try (var owner = new NacosWireClient(node.nacosAddress(), "").setUp()) {
            owner.call("InstanceRequest", request.formatted("registerInstance"));
            deleteFirstInstance("pinned");
            api.ok("POST /v1/ns/instance serviceName=pinned ephemeral=false port=1 ip=" + IP);
            assertThat(
                            owner.call("InstanceRequest", request.formatted("deregisterInstance"))
                                    .path("resultCode")
                                    .asInt())
                    .isEqualTo(200);
            assertThat(api.ports("pinned")).containsExactly(1);
        }
    }

    @Test
    void instancesBecomeHealthyAfterAStatusOverrideIsCleared() throws Exception {
        String target = " serviceName=paused port=2 ip=" + IP;
        try (var client = connect();
                var streaming = connectStreaming()) {
            client.call("registerInstance", "paused", IP, 1);
            api.ok(
                    "POST /v1/ns/instance"
                            + target
                            + " metadata=preserved.heart.beat.timeout=300000,preserved.ip.delete.timeout=300000");
            streaming.register(Instance.of("paused", "s", IP, 3).build());
            await("the registrations", () -> api.ports("paused").size() == 3);
            String seata = "SEATA_GROUP@@seata-server";
            await("the node's own instance", () -> !api.ports(seata).isEmpty());
            overrideAndClear("paused");
            overrideAndClear(seata);
            await(
                    "healthy instances",
                    () -> {
                        client.call("getAllInstances", "paused", false);
                        api.ok("PUT /v1/ns/instance/beat" + target);
                        return api.ports("paused healthyOnly=true").size() == 3
                                && !api.ports(seata + " healthyOnly=true").isEmpty();
                    });
        }
    }

    @Test
    void disabledInstanceStaysDisabledAfterAReconnect() throws Exception {
        String target = " serviceName=stalled port=1 ip=" + IP;
        try (var client = connect()) {
            client.call("registerInstance", "stalled", IP, 1);
            api.ok("PUT /v1/ns/instance" + target + " enabled=false weight=3");
        }
        await("the eviction", () -> api.call("GET /v1/ns/instance" + target).status() == 404);
        try (var client = connect()) {
            client.call("registerInstance", "stalled", IP, 1);
            assertThat(api.ports("stalled")).isEmpty();
            api.ok("PATCH /v1/ns/instance" + target + " enabled=true");
            assertThat(api.hosts("stalled").at("/0/weight").asDouble()).isEqualTo(3);
        }
    }

    @Test
    void overrideOfTheAdminApiCanBeUndoneThroughNacos() throws Exception {
        String target = " serviceName=mixed port=1 ephemeral=false ip=127.0.0.2";
        api.ok("POST /v1/ns/instance" + target);
        String url =
                node.httpUrl()
                        + "/api/v1/registry/instances/mixed/"
                        + URLEncoder.encode(
                                api.hosts("mixed").at("/0/instanceId").asString(),
                                StandardCharsets.UTF_8);
        TestHttp.call("PUT", url + "/status?value=OUT_OF_SERVICE", "");
        assertThat(api.ports("mixed")).isEmpty();
        api.ok("PUT /v1/ns/instance" + target + " enabled=true");
        assertThat(api.ports("mixed")).containsExactly(1);
        api.ok("POST /v1/ns/instance" + target + " enabled=false");
        assertThat(api.ports("mixed")).as("the owner can still drain").isEmpty();
        TestHttp.call("PUT", url + "/status?value=OUT_OF_SERVICE", "");
        api.ok("POST /v1/ns/instance" + target);
        assertThat(api.ports("mixed")).as("the operator has disabled it too").isEmpty();
    }

    @Test
    void instanceCanBeEnabledBeforeItRegisters() throws Exception {
        String target = " /v1/ns/instance serviceName=early ip=127.0.0.2 port=";
        api.ok("POST" + target + "1 enabled=false");
        api.ok("PUT" + target + "2 enabled=true");
        api.ok("POST" + target + "2 enabled=false");
        assertThat(api.ports("early")).containsExactly(2);
    }

    /// Hyperf's PHP client fails without these.
    @Test
    void pushHasItsModuleAndBothSpellingsOfAllIps() throws Exception {
        try (var client = new NacosWireClient(node.nacosAddress(), "").setUp("naming")) {
            client.call("SubscribeServiceRequest", "{'serviceName':'pushed','subscribe':true}");
            JsonNode push = client.awaitPush("NotifySubscriberRequest");
            assertThat(push.path("module").asString()).isEqualTo("naming");
            assertThat(push.path("serviceInfo").propertyNames()).contains("allIps", "allIPs");
        }
    }

    /// Clears to UNKNOWN, as Eureka's API does.
    private static void overrideAndClear(String service) throws Exception {
        for (String id : api.hosts(service).findValuesAsString("instanceId")) {
            String url =
                    "%s/api/v1/registry/instances/%s/%s/status?value="
                            .formatted(
                                    node.httpUrl(),
                                    service,
                                    URLEncoder.encode(id, StandardCharsets.UTF_8));
            assertThat(TestHttp.call("PUT", url + "OUT_OF_SERVICE", "").status()).isEqualTo(200);
            assertThat(TestHttp.call("DELETE", url + "UNKNOWN", "").status()).isEqualTo(200);
        }
    }

    @Test
    void httpInstanceExpiresWithoutHeartbeats() throws Exception {
        String target = " serviceName=silent port=1 ip=" + IP;
        api.ok(
                "POST /v1/ns/instance"
                        + target
                        + " metadata=preserved.heart.beat.interval=100,preserved.heart.beat.timeout=200");
        await("the eviction", () -> api.ports("silent").isEmpty());
        assertThat(api.ok("PUT /v1/ns/instance/beat" + target)).contains("20404");
    }

    @Test
    void heartbeatWithoutAClusterRenewsTheInstanceAtItsAddress() throws Exception {
        String target = " serviceName=scripted port=1 ip=" + IP;
        String beat = "PUT /v1/ns/instance/beat" + target;
        api.ok(
                "POST /v1/ns/instance"
                        + target
                        + " clusterName=east metadata=preserved.heart.beat.timeout=300000,preserved.ip.delete.timeout=300000");
        assertThat(api.ok(beat)).contains("10200");
        assertThat(api.ok(beat + " beat={'ip':'" + IP + "','port':1}")).contains("10200");
        assertThat(api.ports("scripted")).containsExactly(1);
        assertThat(api.ok(beat + " clusterName=DEFAULT")).contains("20404");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "port=65536",
                "port=1 weight=NaN",
                "port=1 clusterName=a,b",
                "port=1 groupName=a@@b",
                "port=1 metadata={'a':[]}",
                "port=1 metadata=preserved.heart.beat.interval=0,preserved.heart.beat.timeout=0"
            })
    void invalidInstanceIsRejected(String parameters) throws Exception {
        assertThat(
                        api.call("POST /v1/ns/instance serviceName=bad ip=" + IP + " " + parameters)
                                .status())
                .isEqualTo(400);
    }

    @Test
    void allProtocolsShareTheRegistry() throws Exception {
        HttpServer service =
                HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        service.createContext(
                "/",
                exchange -> {
                    exchange.sendResponseHeaders(204, -1);
                    exchange.close();
                });
        service.start();
        int port = service.getAddress().getPort();
        try (var client = connect();
                var streaming = connectStreaming()) {
            client.call("registerInstance", "orders", "127.0.0.1", port);
            assertThat(TestHttp.get(eurekaApp("ORDERS")).body())
                    .contains("\"vipAddress\":\"orders\"", "\"$\":" + port);
            assertThat(TestHttp.get(node.httpUrl() + "/api/v1/registry/services/ORDERS").body())
                    .contains("#" + port + "#");
            var orders = streaming.subscribe("orders");
            await(
                    "a push",
                    () ->
                            orders.view().instances().stream()
                                    .anyMatch(instance -> instance.port() == port));
            TestHttp.call(
                    "PUT",
                    node.httpUrl() + "/api/v1/gateway/routes/orders",
                    "{\"uri\":\"lb://orders\",\"predicates\":[\"Path=/**\"]}");
            await(
                    "a proxied call",
                    () -> TestHttp.get("http://127.0.0.1:" + gatewayPort + "/").status() == 204);

            NamingWatcher watcher = new NamingWatcher(client, "Stock");
            streaming.register(Instance.of("stock", "s", IP, 1).weight(50).build());
            watcher.awaitAll("weight", 0.5);
            TestHttp.call(
                    "POST",
                    eurekaApp("STOCK"),
                    """
    {"instance": {"instanceId": "e", "app": "STOCK", "hostName": "e.test", "ipAddr": "192.0.2.2",
     "status": "STARTING", "port": {"$": 2, "@enabled": true}, "dataCenterInfo": {"name": "MyOwn"}}}""");
            watcher.awaitPorts(1, 2);
            assertThat(api.ports("stock healthyOnly=true")).containsExactly(1);
            assertThat(api.ok("GET /v1/ns/service/list"))
                    .contains("\"stock\"")
                    .doesNotContain("seata");
            new NamingWatcher(client, "seata-server", "SEATA_GROUP", List.of("default"))
                    .awaitPorts(node.seataPort());
        } finally {
            service.stop(0);
        }
    }

    private static void deleteFirstInstance(String service) throws Exception {
        String id =
                URLEncoder.encode(
                        api.hosts(service).get(0).get("instanceId").asString(),
                        StandardCharsets.UTF_8);
        assertThat(TestHttp.call("DELETE", eurekaApp(service + "/" + id), "").status())
                .isEqualTo(200);
    }

    private static String eurekaApp(String path) {
        return node.eurekaUrl().replaceAll("/$", "") + "/apps/" + path;
    }
}
