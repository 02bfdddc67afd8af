package io.mainstay.it;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.client.ClientOptions;
import io.mainstay.client.MainstayClient;
import io.mainstay.client.Selector;
import io.mainstay.platform.sim.LongTest;
import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.TestHttp;

import org.junit.jupiter.api.Test;
import org.openqa.selenium.Keys;

import java.net.URI;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;

/// Tests the console's Registry page.
abstract class ConsoleRegistryCases extends ConsoleCases {

    private static final String INSTANCES = ".detail .stacks tbody .row";
    private static final String INSTANCES_STATUS = ".detail .stacks .status";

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

    private String seenByClients() throws Exception {
        return TestHttp.call("GET", node.eurekaUrl() + "apps/ORDERS", "", "application/json")
                .body();
    }

    @Test
    @LongTest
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

    private void await(String what, Conditions.Condition holds) {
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
    @LongTest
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

    private Object focused() {
        return browser.script("return document.activeElement.innerText");
    }
}
