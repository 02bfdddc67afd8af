package io.mainstay.it;

import static io.mainstay.it.rocketmq.OrderApplications.eventually;
import static io.mainstay.it.rocketmq.OrderApplications.order;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mainstay.it.rocketmq.OrderApplications;
import io.mainstay.platform.sim.LongTest;
import io.mainstay.testkit.TestHttp;

import org.apache.rocketmq.common.message.Message;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/// Operates the RocketMQ page and access keys. Saves each view to `target/screenshots`.
@LongTest
@Tag("console")
class ConsoleRocketMqTest {

    private final HeadlessBrowser browser = HeadlessBrowser.open();
    private EmbeddedNode node;

    @BeforeEach
    void start(@TempDir Path directory) {
        browser.resizeWidth(1360);
        node = EmbeddedNode.start(directory);
    }

    @AfterEach
    void stop() {
        browser.close();
        node.close();
    }

    private void open(String path) {
        browser.navigate(node.httpUrl() + "/#/" + path);
    }

    private void capture(String name, String text) throws IOException {
        browser.awaitText(text);
        browser.saveScreenshots("rocketmq-" + name);
    }

    private void submit(String button) {
        browser.click(button);
        browser.awaitNoText("dialog", "Cancel");
    }

    @Test
    void operatorTracesResendsAndCommitsMessages() throws Exception {
        try (var apps = new OrderApplications(node.rocketMqAddress())) {
            apps.failing.putAll(Map.of("order-1", -1, "order-2", 18));
            apps.producer().send(order("orders", "order-1"));
            apps.producer().send(order("orders", "order-2"));
            apps.producer().sendMessageInTransaction(order("orders", "order-3"), null);
            List<String> billed = apps.consume("billing", "orders", "paid");
            // The group is unavailable while its coordinator loads, or one of its topics is
            // created.
            String group = node.httpUrl() + "/api/v1/rocketmq/groups/billing";
            eventually(
                    () ->
                            assertThat(TestHttp.get(group).body())
                                    .contains("\"retries\":1", "\"deadLetters\":1"));
            open("rocketmq/groups/billing/retries");
            capture("retries", "order-2");
            browser.click("Dead letters");
            capture("dead-letters", "order-1");
            apps.failing.clear();
            browser.click("Resend all…");
            submit("Resend");
            browser.awaitText("No dead letters.");

            open("rocketmq/topics/orders/half");
            capture("half", "order-3");
            open("rocketmq/topics/orders?key=order-3");
            browser.awaitText("tbody", "half");
            open("rocketmq/topics/orders/half");
            browser.awaitText("button", "Commit…");
            String id = browser.texts("tbody th").getFirst();
            browser.click("Commit…");
            browser.awaitText("dialog h2", id);
            capture("commit", "<b>order-3</b>");
            submit("Commit");
            eventually(() -> assertThat(billed).containsOnly("order-1", "order-3"));

            apps.consume("billing", "orders", "shipped");
            open("rocketmq");
            capture("groups", "subscriptions differ");
            browser.click("billing");
            capture("group", "orders: shipped");

            open("rocketmq/topics/orders");
            browser.fill("key", "order-1");
            browser.click("Search");
            browser.click("View…");
            submit("Trace");
            capture("trace", "resent");

            apps.producer()
                    .send(
                            new Message(
                                    "large",
                                    "",
                                    "big",
                                    ("x".repeat(5_000) + "END").getBytes(UTF_8)));
            open("rocketmq/topics/large?key=big");
            browser.click("View…");
            browser.click("Load whole value");
            browser.awaitText(".payload", "xEND");
            browser.click("Cancel");
            assertThat(browser.errors()).allMatch(error -> error.contains("status of 404"));
        }

        open("admin/users");
        browser.click("New user…");
        browser.fill("name", "root");
        browser.fill("password", "a long password");
        browser.fill("repeated", "a long password");
        submit("Create");
        open("admin/users/root");
        browser.click("New access key…");
        browser.fill("id", "root-key");
        submit("Create");
        capture("access-key", "Copy it now");
        browser.clickByLabel("Revoke access key root-key");
        submit("Revoke");
        browser.awaitText("No access keys.");
    }
}
