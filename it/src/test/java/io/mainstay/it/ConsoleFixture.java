package io.mainstay.it;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;

import io.mainstay.testkit.TestHttp;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import java.nio.file.Path;
import java.util.Map;

/// Base class for browser tests that share one embedded node without users.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class ConsoleFixture {
    HeadlessBrowser browser;
    EmbeddedNode node;
    private Connection amqp;
    Channel channel;

    @BeforeAll
    void start(@TempDir Path home) throws Exception {
        browser = HeadlessBrowser.open();
        node = EmbeddedNode.start(home, settings());
        ConnectionFactory factory = new ConnectionFactory();
        factory.setHost("127.0.0.1");
        factory.setPort(node.amqpPort());
        amqp = factory.newConnection();
        channel = amqp.createChannel();
        channel.confirmSelect();
    }

    String[] settings() throws Exception {
        return new String[0];
    }

    /// The browser also logs the error responses that the tests provoke.
    @AfterEach
    void noScriptFailed() {
        browser.navigate("about:blank");
        assertThat(browser.errors())
                .allMatch(
                        line ->
                                line.contains("Failed to load resource")
                                        || line.contains("beforeunload"));
    }

    @AfterAll
    void stop() {
        if (amqp != null) {
            amqp.abort();
        }
        if (browser != null) {
            browser.close();
        }
        if (node != null) {
            node.close();
        }
    }

    void open(String page) {
        browser.navigate(node.httpUrl() + "/#/" + page);
    }

    /// Clicks a dialog's button, and waits for the dialog to close.
    void submit(String button) {
        browser.click(button);
        browser.awaitNoText("dialog", "Cancel");
    }

    /// Calls the admin API, which must succeed.
    ///
    /// @param body JSON with single quotes
    JsonNode call(String method, String path, String body) throws Exception {
        var response =
                TestHttp.call(method, node.httpUrl() + "/api/v1/" + path, body.replace('\'', '"'));
        assertThat(response.status()).as(response.body()).isIn(200, 201);
        return JsonMapper.shared().readTree(response.body());
    }

    JsonNode get(String path) throws Exception {
        return call("GET", path, "");
    }

    void publish(String exchange, String key, Map<String, Object> headers, String body)
            throws Exception {
        channel.basicPublish(
                exchange,
                key,
                new AMQP.BasicProperties.Builder().headers(headers).build(),
                body.getBytes(UTF_8));
        channel.waitForConfirmsOrDie();
    }

    void peekAndOpen(String payload) {
        browser.click("Peek");
        browser.awaitText(".messages .row", payload);
        browser.script(
                "[...document.querySelectorAll('.messages .row')].find((e) => e.innerText.includes(arguments[0])).click()",
                payload);
    }
}
