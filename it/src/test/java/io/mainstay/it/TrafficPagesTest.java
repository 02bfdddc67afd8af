package io.mainstay.it;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.cli.CliJson;
import io.mainstay.platform.sim.LongTest;
import io.mainstay.testkit.ReservedPorts;
import io.mainstay.testkit.TestHttp;

import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.FutureTask;
import java.util.stream.IntStream;

/// Tests the service map, the connections and the coordination pages in a browser. Leaves screenshots in `target/screenshots`.
@LongTest
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("console")
class TrafficPagesTest {

    private HeadlessBrowser browser;
    private EmbeddedNode node;
    private ShopTraffic shop;

    @BeforeAll
    void start(@TempDir Path directory) throws Exception {
        browser = HeadlessBrowser.open();
        node = EmbeddedNode.start(directory, "gateway.port=0");
        shop = new ShopTraffic(node, node);
        shop.admin("PUT", "namespaces/lab", "{}");
        shop.placeOrders(10);
    }

    @AfterAll
    void stop() throws Exception {
        for (AutoCloseable part : Arrays.asList(browser, shop, node)) {
            if (part != null) {
                part.close();
            }
        }
    }

    private void open(String page) {
        browser.navigate(node.httpUrl() + "/#/" + page);
        browser.errors();
    }

    @Test
    void mapShowsPathsAndLeadsToTheRegistry() throws Exception {
        shop.placeOrders(500);
        open("map");
        browser.awaitText(".vertex[data-kind=CLIENT]", "<b>cron</b>");
        browser.saveScreenshots("map");
        browser.clickByLabel("service BILLING");
        browser.awaitNoText(".vertex", "MAILER");
        assertThat(browser.texts(".vertex strong"))
                .containsExactlyInAnyOrder("ORDER", "sales", "invoices", "BILLING");
        for (int i = 2; i < 6; i++) {
            new EurekaTestClient(node.eurekaUrl())
                    .register("BILLING", "billing-" + i, 600, ReservedPorts.reserve());
        }
        browser.click("Details");
        browser.awaitText(".detail", "billing-5");
        browser.click("ORDER");
        browser.awaitText(".detail .vertex", "sales");
        browser.saveScreenshots("registry");

        browser.click("Service map");
        browser.choose(".namespace select", "lab");
        browser.awaitText(".title p", "0 services, 0 edges");
        browser.script("history.back()");
        browser.awaitText(".vertex", "ORDER");
        assertThat(browser.errors()).isEmpty();
    }

    @Test
    void overviewShowsFindingsAndLeadsToTheConnectionsOfAProtocol() throws Exception {
        open("connections");
        browser.awaitText("tbody th", "<b>cron</b>");
        browser.awaitText(".protocols", "kafka");
        browser.saveScreenshots("connections");
        browser.click("mailer");
        browser.awaitText("main", "hannel");
        browser.saveScreenshots("connection");
        browser.click("Overview");
        shop.admin(
                "PUT",
                "gateway/routes/search",
                "{'uri':'lb://search','predicates':['Path=/search'],'filters':['CircuitBreaker=search']}");
        for (int i = 0; i < 100; i++) {
            TestHttp.get(node.addresses().get("gateway") + "/search");
        }
        browser.awaitText(".health .banner", "mainstay route show");
        browser.awaitText(".health a", "All routes");
        browser.awaitText("h2 + .protocols", "kafka");
        browser.saveScreenshots("overview");
        browser.clickByLabel("kafka connections");
        browser.awaitText("tbody th", "billing-0");
        assertThat(browser.texts("tbody td:first-of-type")).containsOnly("kafka");
        assertThat(browser.errors()).isEmpty();
    }

    @Test
    void znodeEditFailsAfterAConcurrentChange() throws Exception {
        String znode = "coordination/znodes?path=/limits";
        open("coordination");
        browser.click("New child…");
        browser.fill("name", "limits");
        browser.fill("data", "{\"max\":1}");
        browser.click("Create");
        browser.awaitText(".data", "\"max\": 1");
        browser.click("Edit data…");
        shop.admin("PUT", znode, "{'text':'theirs'}");
        browser.awaitText(".data", "theirs");
        browser.fill("data", "mine");
        browser.click("Save");
        browser.awaitText("dialog [role=alert]", "version");
        browser.saveScreenshots("znode");
        assertThat(CliJson.member(shop.admin("GET", znode, ""), "text")).isEqualTo("theirs");

        browser.click("Cancel");
        browser.click("Edit data…");
        browser.fill("data", " a\nmine\n");
        browser.click("Save");
        browser.awaitText(".data", "mine");
        assertThat(CliJson.member(shop.admin("GET", znode, ""), "text")).isEqualTo(" a\nmine\n");
        String url = node.httpUrl() + "/api/v1/" + znode;
        assertThat(TestHttp.call("DELETE", url + "&version=1&all=true", "").status())
                .isEqualTo(409);
        browser.click("Delete…");
        browser.click("Delete");
        browser.awaitNoText(".way", "limits");
        assertThat(TestHttp.call("PUT", url, "{\"text\":\"late\",\"version\":2}").status())
                .isEqualTo(404);
    }

    @Test
    void znodeThatWasCreatedAgainIsNotDeleted() throws Exception {
        String znode = "coordination/znodes?path=/leader";
        shop.admin("PUT", znode, "{'text':'first'}");
        open("coordination/znodes/%2Fleader");
        browser.awaitText(".data", "first");
        browser.saveScreenshots("znodes");
        browser.click("Delete…");
        shop.admin("DELETE", znode, "");
        shop.admin("PUT", znode, "{'text':'second'}");
        browser.click("Delete");
        browser.awaitText("dialog [role=alert]", "created again");
        browser.click("Cancel");
        assertThat(CliJson.member(shop.admin("GET", znode, ""), "text")).isEqualTo("second");
    }

    @ParameterizedTest
    @CsvSource({
        "exchanges, amq.topic",
        "exchanges/%2F/amq.topic, Bind",
        "connections/amqp, mailer",
        "admin/vhosts, Queues",
        "admin/policies, polic",
        "admin/users, user",
        "admin/definitions, Export"
    })
    void pageFitsBesideTheSidebar(String page, String text) throws Exception {
        open(page);
        browser.awaitText("main", text);
        browser.saveScreenshots(page.replaceAll("[^a-z]+", "-"));
        assertThat(
                        browser.script(
                                "return [...document.querySelectorAll('html, .scroll')].every((e) => e.scrollWidth <= e.clientWidth)"))
                .isEqualTo(true);
    }

    @Test
    void locksCountersAndCachesAreShown() throws Exception {
        Object session =
                CliJson.member(
                        shop.admin("POST", "coordination/sessions", "{'timeoutMs':60000}"),
                        "session");
        String request = "{'session':'" + session + "','holder':'%s','waitMs':30000}";
        shop.admin("PUT", "coordination/locks/nightly-import", request.formatted("worker-1"));
        FutureTask<Object> waiter =
                new FutureTask<>(
                        () ->
                                shop.admin(
                                        "PUT",
                                        "coordination/locks/nightly-import",
                                        request.formatted("<i>worker-2")));
        Thread.startVirtualThread(waiter);
        open("coordination/locks");
        browser.awaitText("ul.lock-clients", "worker-1");
        browser.awaitText("ol.lock-clients", "<i>worker-2");
        browser.saveScreenshots("locks");
        shop.admin(
                "DELETE",
                "coordination/locks/nightly-import?holder=worker-1&session=" + session,
                "");
        waiter.get();
        browser.awaitText("ul.lock-clients", "<i>worker-2");

        shop.admin("POST", "coordination/counters/lamps", "{'add':400}");
        browser.click("Counters");
        browser.awaitText("tbody tr", "lamps\t400");
        browser.saveScreenshots("counters");
        browser.click("Sessions");
        browser.awaitText("tbody", "0x");
        browser.saveScreenshots("sessions");
        browser.script("document.querySelector('tbody a').click()");
        browser.awaitText("main h2", "");
        browser.saveScreenshots("session");

        shop.admin("PUT", "coordination/caches/prices/eu%2Flamp.1", "{'value':'<b>49'}");
        browser.click("Caches");
        browser.click("prices");
        browser.click("eu/lamp.1");
        browser.awaitText("dialog", "<b>49");
        browser.saveScreenshots("cache");
        browser.click("Invalidate");
        browser.awaitText("tbody .status", "expired");
        assertThat(browser.errors()).isEmpty();
    }

    @Test
    @Order(Integer.MAX_VALUE)
    void thousandTopicsAreStackedAndSearchable() throws Exception {
        List<String> writers = List.of("order", "stock", "mailer", "debezium");
        List<NewTopic> topics =
                IntStream.range(0, 1_000)
                        .mapToObj(
                                i -> new NewTopic(writers.get(i % 4) + ".table" + i, 1, (short) 1))
                        .toList();
        try (Admin admin =
                Admin.create(Map.of("bootstrap.servers", "127.0.0.1:" + node.kafkaPort()))) {
            admin.createTopics(topics).all().get();
        }
        var producers = writers.stream().map(shop::producer).toList();
        for (int i = 0; i < topics.size(); i++) {
            var _ = producers.get(i % 4).send(new ProducerRecord<>(topics.get(i).name(), "row"));
        }
        producers.forEach(KafkaProducer::flush);
        shop.placeOrders(100);
        open("map");
        browser.awaitText(".title p", "1,010 edges");
        assertThat(browser.texts(".vertex.several strong")).hasSize(4).containsOnly("250 topics");
        browser.saveScreenshots("map-1000");
        open("map?find=table997");
        browser.awaitText(".title p", "1 edge");
        assertThat(browser.texts(".vertex strong"))
                .containsExactlyInAnyOrder("STOCK", "stock.table997");
        assertThat(browser.errors()).isEmpty();
    }
}
