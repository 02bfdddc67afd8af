package io.mainstay.it;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.platform.sim.LongTest;
import io.mainstay.testkit.RawMqttClient;
import io.mainstay.testkit.TestNode;

import jakarta.jms.Connection;
import jakarta.jms.Session;

import org.apache.activemq.ActiveMQConnectionFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;

/// Operates the MQTT and JMS pages. Saves their views to `target/screenshots`.
@LongTest
@Tag("console")
class ConsoleMqttJmsTest {
    private static final String MARKUP = "<b>a/?&</b>";

    @Test
    void itemsAreShownAsTextAndDeleted(@TempDir Path directory) throws Exception {
        try (HeadlessBrowser browser = HeadlessBrowser.open();
                TestNode node = EmbeddedNode.start(directory);
                var device = new RawMqttClient(node.port("mqtt"), 5);
                Connection jms =
                        new ActiveMQConnectionFactory("tcp://127.0.0.1:" + node.port("openwire"))
                                .createConnection()) {
            device.resume(MARKUP);
            device.subscribe("commands/#", 1);
            device.publish(MARKUP, "<i>on</i>", 1, true);
            for (int i = 10; i < 70; i++) {
                device.publish("plant/" + i, "on", 1, true);
            }
            jms.setClientID("shop");
            Session session = jms.createSession(false, Session.AUTO_ACKNOWLEDGE);
            session.createDurableSubscriber(session.createTopic("prices"), MARKUP).close();
            MqttJmsAdminTest.schedule(session, MARKUP + "x".repeat(300) + " the end", 3_600_000);

            browser.resizeWidth(1360);
            browser.navigate(node.httpUrl() + "/#/mqtt");
            deleteOnlyRow(browser, "mqtt-sessions", "No sessions.");
            assertThat(device.next()).isEqualTo("DISCONNECT 98");

            browser.click("Retained messages");
            browser.click("Next");
            browser.awaitText("tbody", "plant/69");
            browser.type("/<b");
            browser.awaitText("tbody tr:only-child", "<i>on</i>");
            deleteOnlyRow(browser, "mqtt-retained", "No topic matches the search.");

            browser.click("JMS");
            deleteOnlyRow(browser, "jms-subscriptions", "No durable subscriptions.");
            browser.click("Scheduled messages");
            browser.awaitText("tbody", "xxx…");
            browser.click("View");
            browser.click("Load whole value");
            browser.awaitText("tbody", "the end");
            deleteOnlyRow(browser, "jms-scheduled", "No scheduled messages.");
            assertThat(browser.errors()).isEmpty();
        }
    }

    private static void deleteOnlyRow(HeadlessBrowser browser, String screenshot, String empty)
            throws Exception {
        browser.awaitText("tbody", MARKUP);
        browser.saveScreenshots(screenshot);
        browser.click("Delete…");
        browser.click("Delete");
        browser.awaitText(empty);
    }
}
