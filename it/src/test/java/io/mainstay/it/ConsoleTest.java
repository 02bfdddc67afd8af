package io.mainstay.it;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.client.ClientOptions;
import io.mainstay.client.MainstayClient;
import io.mainstay.client.Selector;
import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.NodeProcess;
import io.mainstay.testkit.ReservedPorts;
import io.mainstay.testkit.TestHttp;
import io.mainstay.transactions.client.TransactionClient;

import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.openqa.selenium.Keys;

import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;

/// Tests the console in a real browser against a real node.
class ConsoleTest {
    private static final int LEASE_SECONDS = 600;
    private static final String SERVICES = ".list tbody .row";
    private static final String INSTANCES = ".detail .stacks tbody .row";
    private static final String INSTANCES_STATUS = ".detail .stacks .status";

    @SuppressWarnings("NullAway.Init")
    private static HeadlessBrowser browser;

    @TempDir static Path directory;

    @SuppressWarnings("NullAway.Init")
    private static NodeProcess node;

    @SuppressWarnings("NullAway.Init")
    private EurekaTestClient eureka;

    @BeforeAll
    static void setUp() {
        browser = HeadlessBrowser.open();
        node = NodeProcess.start(directory.resolve("node"));
    }

    @AfterAll
    static void tearDown() {
        if (browser != null) {
            browser.close();
        }
        if (node != null) {
            node.close();
        }
    }

    @BeforeEach
    void open() {
        eureka = new EurekaTestClient(node.eurekaUrl());
        browser.navigate(node.httpUrl());
        browser.awaitText("h1", "Overview");
        browser.errors();
    }

    /// Leaves an empty registry for the next test.
    @AfterEach
    void clear() throws Exception {
        browser.navigate("about:blank");
        eureka.cancelAll();
        team().cancelAll();
    }

    /// The registry of the namespace `team-a`.
    private static EurekaTestClient team() {
        return new EurekaTestClient(node.eurekaUrl().replace("/eureka/", "/ns/team-a/eureka/"));
    }

    @Test
    void aNewInstanceAppearsWithoutReload() throws Exception {
        browser.awaitText(
                "pre",
                "eureka.client.service-url.defaultZone=http://127.0.0.1:"
                        + URI.create(node.eurekaUrl()).getPort()
                        + "/eureka");
        // A reload would clear this marker.
        browser.script("window.opened = 'once'");
        browser.click("Registry");
        browser.awaitText("h1", "Registry");

        assertThat(eureka.register("ORDERS", "orders-1", LEASE_SECONDS)).isEqualTo(204);
        browser.awaitText(SERVICES, "ORDERS");
        browser.awaitText(".detail td", "orders-1");

        browser.click("ORDERS");
        browser.awaitText(INSTANCES, "orders-1");
        browser.awaitText(".detail .status", "up");
        browser.awaitText(".lease", " min ");

        assertThat(eureka.register("ORDERS", "orders-2", LEASE_SECONDS)).isEqualTo(204);
        browser.awaitText(INSTANCES, "orders-2");
        assertThat(eureka.cancel("ORDERS", "orders-1")).isEqualTo(200);
        browser.awaitNoText(INSTANCES, "orders-1");

        assertThat(browser.script("return window.opened")).isEqualTo("once");
        assertThat(browser.errors()).isEmpty();
    }

    @Test
    void requestIsTestedOnTheRoutesPage() throws Exception {
        String routes = node.httpUrl() + "/api/v1/gateway/routes/";
        String route =
                "{\"uri\":\"no://op\",\"predicates\":[\"Path=/orders/{id}\"%s],\"filters\":[\"%s\"]}";
        TestHttp.call(
                "PUT", routes + "beta", route.formatted(",\"Header=X-Beta\"", "PrefixPath=/b"));
        TestHttp.call("PUT", routes + "orders", route.formatted("", "SetRequestHeader=X-Id,{id}"));
        try {
            browser.click("Routes");
            browser.awaitText("h1", "Routes");
            browser.awaitText(".list tbody tr", "orders");
            browser.script(
                    "const form = document.querySelector('.trial form'); form.url.value = '/orders/42'; form.requestSubmit()");
            browser.awaitText(".outcome", "responds directly with 200");
            browser.awaitText(".outcome .step", "+ X-Id: 42");
            browser.awaitText(".outcome li", "does not match Header=X-Beta");
            assertThat(browser.errors()).isEmpty();
        } finally {
            TestHttp.call("DELETE", routes + "beta", "");
            TestHttp.call("DELETE", routes + "orders", "");
        }
    }

    /// A branch's service does not respond. An operator rolls the transaction back and marks the
    /// branch as done manually.
    @Test
    void stalledTransactionIsResolved() throws Exception {
        String nobody = "http://127.0.0.1:" + ReservedPorts.reserve();
        TransactionClient.to("http://127.0.0.1:" + node.dtmPort())
                .saga("order-<b>4711</b>")
                .step(nobody + "/take", nobody + "/put-back", "{}")
                .submit();
        browser.click("Transactions");
        browser.awaitText("tbody .status", "stalled");
        browser.click("order-<b>4711</b>");
        browser.awaitText("tbody .status", "no result");
        browser.click("Roll back…");
        browser.script(
                "document.querySelector('dialog [name=reason]').value = 'the customer called'");
        browser.click("Roll back");
        browser.awaitText("tbody td", "compensate");
        browser.awaitText("tbody .status", "no result");
        browser.click("Skip…");
        browser.script("document.querySelector('dialog [name=reason]').value = 'put back by hand'");
        browser.click("Skip");
        browser.awaitText(".details .status", "rolled back");
        browser.awaitText("tbody td", "put back by hand");
        assertThat(browser.errors()).isEmpty();
    }

    @Test
    void topicsShowLagAndGroupOffsetsAreReset() throws Exception {
        browser.click("Topics");
        browser.awaitText(".notice", "bootstrap.servers=127.0.0.1:" + node.kafkaPort());
        browser.click("New topic\u2026");
        browser.fill("name", "payments");
        browser.fill("partitions", "2");
        browser.fill("settings", "retention.ms=60000000");
        browser.click("Create");
        browser.awaitText("h1", "payments");
        browser.awaitText(".fields, table", "60000000");

        readOneOfThree("billing", new TopicPartition("payments", 0));
        browser.click("All topics");
        browser.awaitText(".list tbody tr", "payments");
        browser.click("Consumer groups");
        browser.awaitText(".list tbody tr", "billing");
        browser.click("billing");
        browser.awaitText("tbody tr", "payments");
        browser.awaitText(".plot", "Lag");
        browser.awaitText("[data-label=lag]", "2");

        browser.click("Reset offsets\u2026");
        browser.click("Preview");
        browser.awaitText("dialog li", "partition 0: from 1 to 0");
        browser.click("Reset");
        browser.awaitText("[data-label=lag]", "3");

        browser.click("payments");
        browser.awaitText("h1", "payments");
        browser.click("Browse");
        browser.awaitText("[aria-label=Records] tbody th", "record 2");
        browser.click("Delete\u2026");
        browser.click("Delete");
        browser.awaitText(".notice", "No topics.");
        assertThat(browser.errors()).isEmpty();
    }

    private static void readOneOfThree(String group, TopicPartition from) throws Exception {
        Map<String, Object> client =
                Map.of("bootstrap.servers", "127.0.0.1:" + node.kafkaPort(), "group.id", group);
        try (KafkaProducer<String, String> producer =
                        new KafkaProducer<>(
                                client, new StringSerializer(), new StringSerializer());
                KafkaConsumer<String, String> consumer =
                        new KafkaConsumer<>(
                                client, new StringDeserializer(), new StringDeserializer())) {
            for (int i = 0; i < 3; i++) {
                producer.send(
                                new ProducerRecord<>(
                                        from.topic(), from.partition(), "", "record " + i))
                        .get();
            }
            consumer.assign(List.of(from));
            consumer.commitSync(Map.of(from, new OffsetAndMetadata(1)));
        }
    }

    @Test
    void overviewShowsLiveMetrics() throws Exception {
        assertThat(eureka.register("ORDERS", "orders-1", LEASE_SECONDS)).isEqualTo(204);
        browser.awaitText(".tiles > div", "Instances\n1");
        Conditions.await(
                "six plots with a line each",
                Duration.ofSeconds(60),
                () ->
                        Long.valueOf(6)
                                .equals(
                                        browser.script(
                                                "return document.querySelectorAll('.plot canvas').length")));
        Conditions.await(
                "heartbeats in the plot's heading",
                Duration.ofSeconds(60),
                () -> {
                    assertThat(eureka.renew("ORDERS", "orders-1")).isEqualTo(200);
                    return !browser.texts(".plot:first-child .figure").getFirst().matches("0/s|–");
                });
        browser.script("document.querySelector('.groups summary').click()");
        // The raft groups: meta, eight data groups, eight for services, one for in-memory queues
        // and one for single-replica queues. Other tables may show leftovers of other tests.
        assertThat(browser.texts("tbody tr").stream().filter(row -> row.contains("leader")))
                .hasSize(19)
                .first()
                .asString()
                .startsWith("meta");
        assertThat(browser.texts("tbody th")).contains("data 8", "memory");

        Object light = background();
        browser.choose(".theme select", "dark");
        Conditions.await(
                "another background", Duration.ofSeconds(60), () -> !background().equals(light));
        browser.choose(".theme select", "system");
        assertThat(browser.errors()).isEmpty();
    }

    private static Object background() {
        return browser.script("return getComputedStyle(document.documentElement).backgroundColor");
    }

    @Test
    void nodesPageShowsFaultToleranceAndWhichNodesMayBeStopped() throws Exception {
        browser.click("Nodes");
        browser.awaitText("[role=status]", "One node: its data is lost if its machine fails.");
        browser.awaitText(".nodes .stop", "is the only node.");
        browser.awaitText(".groups th", "services 1");
        assertThat(browser.errors()).isEmpty();
    }

    @Test
    void namesOfClientsAreTextAndNeverMarkup() throws Exception {
        String app = "<IMG SRC=X ONERROR=HARMED=1>";
        String id = "<b onmouseover=harmed=1>bold</b>";
        String metadata = "<script>harmed=1</script>";
        String instance =
                EurekaTestClient.instance(app, id, LEASE_SECONDS, "")
                        .replace("\"zone\":\"a\"", "\"note\":\"" + metadata + "\"");
        String path = URLEncoder.encode(app, StandardCharsets.UTF_8).replace("+", "%20");
        assertThat(TestHttp.call("POST", node.eurekaUrl() + "apps/" + path, instance).status())
                .isEqualTo(204);

        browser.click("Registry");
        browser.click(app);
        browser.awaitText("h2", app);
        browser.click(id);
        browser.awaitText(".details td", metadata);

        assertThat(
                        browser.script(
                                "return document.querySelectorAll('#page img, #page b, #page script').length"))
                .isEqualTo(0L);
        assertThat(browser.script("return typeof harmed + typeof HARMED"))
                .isEqualTo("undefinedundefined");
        assertThat(browser.errors()).isEmpty();
    }

    @Test
    void massExpiryShowsOneBannerAndNoFalseEmptyState() throws Exception {
        browser.awaitText(".health", "Healthy.");
        // Their port accepts connections. So they all miss heartbeats before any lease expires, but
        // are not proven dead.
        try (ServerSocket alive = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
            for (int i = 0; i < 12; i++) {
                String app = i % 2 == 0 ? "LOST-A" : "LOST-B";
                assertThat(eureka.register(app, "lost-" + i, 6, alive.getLocalPort()))
                        .isEqualTo(204);
            }
            releaseProtectedInstances();
        }
    }

    private void releaseProtectedInstances() throws Exception {
        // The first instances may expire before enough are missing to count as a mass loss.
        browser.awaitText(
                ".health", " instances stopped sending heartbeats at once, in 2 services.");
        assertThat(browser.texts(".health .banner")).hasSize(1);
        assertThat(browser.texts(".health .banner > p")).hasSize(2);
        browser.script("document.querySelector('.health summary').click()");
        browser.awaitText(".held th", "LOST-B");
        browser.awaitText(".held td", " of ");

        browser.click("Evict instances\u2026");
        browser.awaitText("dialog", " instances without heartbeats will be evicted");
        browser.click("Evict");
        browser.awaitText(".notice", "No services are currently registered.");
        browser.awaitText(".health", "Healthy.");
        browser.awaitText("[aria-label='Recent events'] li", "LOST-A");
        assertThat(browser.texts("main")).noneMatch(shown -> shown.contains("yet"));
        assertThat(browser.errors()).isEmpty();
    }

    @Test
    void instanceIsTakenOutOfServiceReweightedAndRemoved() throws Exception {
        assertThat(eureka.register("ORDERS", "orders-1", LEASE_SECONDS)).isEqualTo(204);
        browser.click("Registry");
        browser.click("ORDERS");
        browser.click("orders-1");
        browser.click("Take out of service\u2026");
        browser.awaitText("dialog", "Clients stop calling orders-1.");
        browser.click("Take out of service");
        browser.awaitText(INSTANCES_STATUS, "out of service");
        assertThat(seenByClients()).contains("OUT_OF_SERVICE");

        browser.click("Change weight\u2026");
        browser.fill("weight", "70");
        browser.click("Change");
        browser.awaitText(".details", "70 (overridden; registered with 100)");
        assertThat(seenByClients()).contains("\"weight\":\"70\"");
        browser.click("Change weight\u2026");
        browser.fill("weight", "");
        browser.click("Change");
        browser.awaitNoText(".details", "overridden");

        browser.click("Clear status override\u2026");
        browser.click("Clear override");
        browser.awaitText(INSTANCES_STATUS, "up");
        browser.click("Remove\u2026");
        browser.click("Remove");
        browser.awaitText(".notice", "This service has no instances.");
        // The page requested a service that was already removed.
        assertThat(browser.errors()).allMatch(line -> line.contains(" 404 "));
    }

    private static String seenByClients() throws Exception {
        return TestHttp.call("GET", node.eurekaUrl() + "apps/ORDERS", "", "application/json")
                .body();
    }

    @Test
    void listViewStateIsKeptInTheUrl() throws Exception {
        for (String app : new String[] {"ORDERS", "PAYMENT", "PRODUCT"}) {
            assertThat(eureka.register(app, app + "-1", LEASE_SECONDS)).isEqualTo(204);
        }
        assertThat(eureka.register("PRODUCT", "PRODUCT-2", LEASE_SECONDS)).isEqualTo(204);
        browser.click("Registry");
        browser.awaitText(SERVICES, "PRODUCT");
        browser.type("/");
        browser.type("p");
        browser.awaitNoText(SERVICES, "ORDERS");
        browser.click("Total");
        await(
                "the larger service first",
                () -> browser.texts(SERVICES).getFirst().equals("PRODUCT"));
        String address = (String) browser.script("return location.href");

        browser.navigate("about:blank");
        browser.navigate(address);
        browser.awaitText(SERVICES, "PRODUCT");
        assertThat(browser.texts(SERVICES)).containsExactly("PRODUCT", "PAYMENT");
        browser.script("history.back()");
        browser.navigate(node.httpUrl() + "/#/registry?sort=name&reverse=true");
        await(
                "the last name first",
                () -> browser.texts(SERVICES).equals(List.of("PRODUCT", "PAYMENT", "ORDERS")));
        assertThat(browser.errors()).isEmpty();
    }

    private static void await(String what, Conditions.Condition holds) {
        Conditions.await(what, Duration.ofSeconds(60), holds);
    }

    @Test
    void namespaceIsSelectableWhenThereAreSeveral() throws Exception {
        assertThat(eureka.register("ORDERS", "orders-1", LEASE_SECONDS)).isEqualTo(204);
        browser.click("Registry");
        browser.awaitText(SERVICES, "ORDERS");
        assertThat(browser.texts(".namespace")).isEmpty();

        EurekaTestClient team = team();
        assertThat(team.register("PAYMENT", "payment-1", LEASE_SECONDS)).isEqualTo(204);
        browser.awaitText(".namespace option", "team-a");
        browser.awaitNoText(SERVICES, "PAYMENT");
        browser.choose(".namespace select", "team-a");
        browser.awaitText(SERVICES, "PAYMENT");
        browser.awaitNoText(SERVICES, "ORDERS");
        browser.click("PAYMENT");
        browser.awaitText(INSTANCES, "payment-1");
        // Live updates cover only the selected namespace.
        assertThat(eureka.register("ORDERS", "orders-2", LEASE_SECONDS)).isEqualTo(204);
        assertThat(team.register("PAYMENT", "payment-2", LEASE_SECONDS)).isEqualTo(204);
        browser.awaitText(INSTANCES, "payment-2");
        browser.awaitText(".changes td", "payment-2");
        browser.awaitNoText(".changes td", "orders-2");

        browser.choose(".namespace select", "default");
        browser.awaitText(SERVICES, "ORDERS");
        assertThat(browser.errors()).isEmpty();
    }

    @Test
    void subscribersShowWithTheirSelectorsWhereThereAreAny() throws Exception {
        assertThat(eureka.register("ORDERS", "orders-1", LEASE_SECONDS)).isEqualTo(204);
        browser.click("Registry");
        browser.awaitText(SERVICES, "ORDERS");
        assertThat(browser.texts(".subscribers")).isEmpty();
        try (MainstayClient client =
                MainstayClient.connect(
                        ClientOptions.builder()
                                .addresses("127.0.0.1:" + node.grpcPort())
                                .description("cart 2.3 <b>on</b> host-17")
                                .build())) {
            client.subscribe("orders", Selector.zone("a"));
            client.subscribe("payment");
            browser.awaitText(".subscribers th", "cart 2.3 <b>on</b> host-17");
            browser.awaitText(".subscribers td", "PAYMENT");
            browser.click("ORDERS");
            browser.awaitText(INSTANCES, "orders-1");
            browser.awaitText(".subscribers td", "zone a");
            browser.awaitNoText(".subscribers td", "PAYMENT");
            browser.awaitText("[aria-label=Subscribers] small", "1 subscription");
        }
        browser.awaitNoText("h2", "Subscribers");
        assertThat(browser.errors()).isEmpty();
    }

    @Test
    void consoleIsUsableByKeyboardAlone() throws Exception {
        for (String app : new String[] {"ORDERS", "PAYMENT", "PRODUCT"}) {
            assertThat(eureka.register(app, app + "-1", LEASE_SECONDS)).isEqualTo(204);
        }
        browser.click("Registry");
        browser.awaitText(SERVICES, "PRODUCT");

        browser.type("/");
        browser.type("p");
        browser.awaitNoText(SERVICES, "ORDERS");
        browser.press(Keys.ARROW_DOWN);
        assertThat(focused()).isEqualTo("PAYMENT");
        assertThat(
                        (String)
                                browser.script(
                                        "return getComputedStyle(document.activeElement).outlineStyle"))
                .isEqualTo("solid");
        browser.press(Keys.ARROW_DOWN);
        assertThat(focused()).isEqualTo("PRODUCT");
        browser.press(Keys.ENTER);
        browser.awaitText(INSTANCES, "PRODUCT-1");

        browser.type("/");
        browser.press(Keys.ESCAPE);
        browser.awaitText(SERVICES, "ORDERS");
        assertThat(browser.errors()).isEmpty();
    }

    private static Object focused() {
        return browser.script("return document.activeElement.innerText");
    }

    @Test
    void sessionLastsFromSignInToSignOut() throws Exception {
        try (NodeProcess closed = NodeProcess.start(directory.resolve("closed"))) {
            browser.navigate(closed.httpUrl());
            browser.awaitText("h1", "Overview");
            signsInAndOut(closed.httpUrl());
            browser.navigate("about:blank");
        }
    }

    @Test
    void usersOfMessagingSignInForMessagingOnly() throws Exception {
        try (NodeProcess open = NodeProcess.start(directory.resolve("open"))) {
            var made =
                    TestHttp.call(
                            "PUT",
                            "http://localhost:" + open.managementPort() + "/api/users/boss",
                            "{\"password\":\"boss password\",\"tags\":\"administrator\"}",
                            "application/json",
                            "Authorization",
                            "Basic Z3Vlc3Q6Z3Vlc3Q=");
            assertThat(made.status()).as(made.body()).isEqualTo(201);
            browser.navigate(open.httpUrl());
            browser.awaitText("h1", "Overview");
            browser.awaitText(
                    "main p", "Open to everybody on this machine: eureka, grpc, http, zookeeper");
            browser.awaitText("main p", "to users: messaging");
            browser.click("Queues");
            browser.awaitText("h1", "Sign in");
            browser.fill("user", "boss");
            browser.fill("password", "boss password");
            browser.click("Sign in");
            browser.awaitText("h1", "Queues");
            browser.awaitText("header .who", "boss");
            browser.navigate("about:blank");
        }
    }

    private static void signsInAndOut(String url) throws Exception {
        browser.awaitNoText("header button", "Sign out");
        String users = url + "/api/v1/users/";
        assertThat(
                        TestHttp.call("PUT", users + "root", "{\"password\":\"root password\"}")
                                .status())
                .isEqualTo(201);

        // The page now requires a sign-in.
        browser.awaitText("h1", "Sign in");
        browser.fill("user", "root");
        browser.fill("password", "wrong password");
        browser.click("Sign in");
        browser.awaitText("[role=alert]", "Incorrect user name or password.");
        browser.fill("password", "root password");
        browser.click("Sign in");
        browser.awaitText("h1", "Overview");
        browser.awaitText("header .who", "root");
        assertThat(browser.script("return document.cookie")).isEqualTo("");

        browser.navigate(url + "/?again");
        browser.awaitText("header .who", "root");
        browser.click("Registry");
        String instance = url + "/api/v1/registry/instances/orders/orders-1";
        // Events need the cookie, too.
        browser.script(
                "fetch(arguments[0], {method: 'PUT', body: JSON.stringify({host: 'h', port: 1})})",
                instance);
        browser.awaitText(SERVICES, "ORDERS");

        browser.click("Sign out");
        browser.awaitText("h1", "Sign in");
        browser.navigate(url);
        browser.awaitText("h1", "Sign in");
        assertThat(browser.texts("header .who")).isEmpty();
        assertThat(browser.errors()).allMatch(line -> line.contains(" 401 "));
    }

    @Test
    void lostConnectionIsReportedAndRestored() throws Exception {
        assertThat(eureka.register("ORDERS", "orders-1", LEASE_SECONDS)).isEqualTo(204);
        browser.click("Registry");
        browser.awaitText(SERVICES, "ORDERS");

        node.kill();
        browser.awaitText("[role=alert]", "Connection lost.");
        browser.awaitText("[role=alert]", "last seen at");
        // The page keeps the last known data and shows its age.
        browser.awaitText(SERVICES, "ORDERS");

        node.restart();
        browser.awaitNoText("[role=alert]", "Connection lost.");
        assertThat(eureka.register("PAYMENT", "payment-1", LEASE_SECONDS)).isEqualTo(204);
        browser.awaitText(SERVICES, "PAYMENT");
        // The event stream reopens some time after the first successful poll.
        AtomicInteger next = new AtomicInteger(2);
        Conditions.await(
                "a change that came after the restart",
                Duration.ofSeconds(60),
                () -> {
                    eureka.register("PAYMENT", "payment-" + next.getAndIncrement(), LEASE_SECONDS);
                    return browser.texts(".detail td").stream()
                            .anyMatch(shown -> shown.contains("payment-"));
                });
    }
}
