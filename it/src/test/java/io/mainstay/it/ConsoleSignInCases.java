package io.mainstay.it;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.platform.sim.LongTest;
import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.NodeProcess;
import io.mainstay.testkit.TestHttp;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.time.Duration;

/// Tests signing in and out. Each test starts its own node, because the first user changes who may
/// use a node.
abstract class ConsoleSignInCases extends ConsoleCases {

    @Test
    void sessionLastsFromSignInToSignOut(@TempDir Path directory) throws Exception {
        try (NodeProcess closed = NodeProcess.start(directory.resolve("closed"))) {
            browser.navigate(closed.httpUrl());
            browser.awaitText("h1", "Overview");
            signsInAndOut(closed.httpUrl());
            browser.navigate("about:blank");
        }
    }

    @Test
    @LongTest
    void usersOfMessagingSignInForMessagingOnly(@TempDir Path directory) throws Exception {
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

    private void signsInAndOut(String url) throws Exception {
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

        signsOutDuringAPoll();
        browser.navigate(url);
        browser.awaitText("h1", "Sign in");
        assertThat(browser.texts("header .who")).isEmpty();
        assertThat(browser.errors()).allMatch(line -> line.contains(" 401 "));
    }

    private void signsOutDuringAPoll() {
        browser.script(
                """
                const send = fetch;
                window.fetch = async (...request) => {
                    const response = await send(...request);
                    if (String(request[0]).endsWith('overview') && !window.release) {
                        await new Promise((resolve) => (window.release = resolve));
                    }
                    return response;
                };
                """);
        Conditions.await(
                "a poll",
                Duration.ofMinutes(1),
                () -> (Boolean) browser.script("return !!window.release"));
        browser.click("Sign out");
        browser.fill("user", "next");
        browser.script(
                "window.release(); return fetch('livez').then(() => new Promise((done) => setTimeout(done, 200)))");
        assertThat(browser.script("return document.querySelector('[name=user]')?.value"))
                .isEqualTo("next");
    }
}
