package io.mainstay.it;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.testkit.TestHttp;

import org.junit.jupiter.api.Test;

/// Tests the console's Routes page.
abstract class ConsoleRoutesCases extends ConsoleCases {

    @Test
    void selectedNamespaceAppliesToTheOtherPagesToo() throws Exception {
        String api = node.httpUrl() + "/api/v1/";
        String route = "{\"uri\":\"no://op\"}";
        TestHttp.call("PUT", api + "namespaces/lab", "{}");
        TestHttp.call("PUT", api + "gateway/routes/shared", route);
        TestHttp.call("PUT", api + "gateway/routes/trial?namespace=lab", route);
        try {
            browser.click("Routes");
            browser.awaitText(".list tbody tr", "shared");
            browser.awaitText(".namespace option", "lab");
            browser.choose(".namespace select", "lab");
            browser.awaitText(".title p", "1 route,");
            browser.awaitText(".list tbody tr", "trial");

            browser.click("Transactions");
            browser.awaitText("h1", "Transactions");
            browser.awaitText(".namespace option:checked", "lab");
            assertThat(browser.errors()).isEmpty();
        } finally {
            browser.navigate("about:blank");
            TestHttp.call("DELETE", api + "gateway/routes/shared", "");
            TestHttp.call("DELETE", api + "gateway/routes/trial", "");
            TestHttp.call("DELETE", api + "namespaces/lab", "");
        }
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
}
