package io.mainstay.it;

import static org.assertj.core.api.Assertions.assertThat;

import com.rabbitmq.client.LongString;

import io.mainstay.it.redis.RawRedisSocket;
import io.mainstay.platform.sim.LongTest;
import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.RawMqttClient;
import io.mainstay.testkit.TestHttp;

import jakarta.jms.MapMessage;
import jakarta.jms.Session;

import org.apache.activemq.ActiveMQConnectionFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/// Checks that the console shows and writes values exactly.
@LongTest
@Tag("console")
class ConsoleValuesTest extends ConsoleFixture {

    @ParameterizedTest
    @ValueSource(strings = {"a=1\\r\\nb=2\\r\\n", "a=1\\r\\nb=2\\nc=3\\r"})
    void editKeepsLineEndings(String escaped) throws Exception {
        String before = escaped.translateEscapes();
        call("PUT", "kv/keys/lines", "{'value':'" + escaped + "'}");
        open("etcd/keys/lines");
        browser.click("Edit…");
        browser.awaitText("dialog[open]", "Save");
        browser.script(
                "const area = document.querySelector('textarea'); area.focus(); area.selectionStart = area.value.length");
        browser.type("Z");
        submit("Save");
        browser.awaitText(".payload", "Z");
        assertThat(get("kv/keys/lines").get("value").asString()).isEqualTo(before + "Z");

        browser.click("Delete…");
        browser.click("Delete");
        browser.awaitText("No keys.");
    }

    @Test
    void longHeaderIsShownAndFound() throws Exception {
        channel.queueDeclare("ids", true, false, false, null);
        publish("", "ids", Map.of(), "other");
        publish(
                "",
                "ids",
                Map.of("id", 1876543210987654321L, "text", "42", "long", "x".repeat(2_000) + "END"),
                "wanted");
        open("queues/%2F/ids");
        browser.awaitText(".messages", "containing");
        browser.script("document.querySelector('.messages input').focus()");
        browser.type("1876543210987654321");
        peekAndOpen("wanted");
        browser.awaitText(".messages .fields td", "1876543210987654321");
        assertThat(browser.texts(".messages .fields td")).contains("\"42\"");
        assertThat(browser.texts(".messages .row")).containsExactly("wanted");
        browser.click("Show all");
        browser.awaitText(".messages .fields", "xEND");
    }

    @Test
    void publishedHeadersKeepTheirText() throws Exception {
        channel.queueDeclare("typed", true, false, false, null);
        open("queues/%2F/typed");
        browser.click("Publish…");
        browser.fill("headers", "zip=01234\nContent-Lang: de");
        browser.click("Publish");
        browser.awaitText("dialog [role=alert]", "Content-Lang: de");
        browser.fill(
                "headers",
                "zip=01234\nid=1876543210987654321\nversion=1.10\nquoted=\"7\"\nratio=0.5");
        submit("Publish");

        Map<String, Object> headers = channel.basicGet("typed", true).getProps().getHeaders();
        assertThat(headers).containsEntry("id", 1876543210987654321L).containsEntry("ratio", 0.5);
        assertThat(Stream.of("zip", "version", "quoted").map(headers::get))
                .allMatch(LongString.class::isInstance)
                .map(Object::toString)
                .containsExactly("01234", "1.10", "7");
    }

    @Test
    void bindingWithNumbersIsRemoved() throws Exception {
        channel.queueDeclare("bound", true, false, false, null);
        channel.queueBind(
                "bound",
                "amq.headers",
                "",
                Map.of("x-match", "all", "version", 2, "id", 1876543210987654321L, "ratio", 1.0f));
        open("queues/%2F/bound");
        browser.awaitText("[data-label=arguments]", "1876543210987654321");
        browser.click("Remove…");
        browser.click("Remove");
        browser.awaitText("Binding removed.");
        assertThat(get("messaging/bindings?destination=bound").get("items")).isEmpty();
    }

    @Test
    void largePayloadsAreLoadedWhole() throws Exception {
        channel.queueDeclare("large", true, false, false, null);
        publish("", "large", Map.of(), "start" + "x".repeat(100_000) + "END");
        open("queues/%2F/large");
        peekAndOpen("start");
        browser.click("Load whole value");
        browser.awaitText(".payload", "xEND");
        browser.saveScreenshots("whole-message");

        try (var device = new RawMqttClient(node.port("mqtt"), 5)) {
            device.resume("sensor");
            device.publish("plant/a", "y".repeat(1_000) + "END", 1, true);
            open("mqtt/retained");
            browser.click("View");
            browser.click("Load whole value");
            browser.awaitText(".payload", "yEND");
        }
    }

    @Test
    void largeRedisValueIsDownloadedWhole() throws Exception {
        try (var redis = new RawRedisSocket(node.redisPort())) {
            redis.call("SETRANGE big 100000 END");
        }
        open("redis/0?key=big");
        browser.awaitText("Start of the value");
        browser.script(
                "URL.createObjectURL = (blob) => { blob.text().then((text) => document.title = text.length + text.slice(-3)); return '#' }; HTMLAnchorElement.prototype.click = () => {}");
        browser.click("Download");
        browser.awaitText("title", "100003END");
    }

    @Test
    void mapMessageIsDecoded() throws Exception {
        try (var jms =
                new ActiveMQConnectionFactory("tcp://127.0.0.1:" + node.port("openwire"))
                        .createConnection()) {
            Session session = jms.createSession(false, Session.AUTO_ACKNOWLEDGE);
            MapMessage message = session.createMapMessage();
            message.setLong("account", 1876543210987654321L);
            session.createProducer(session.createQueue("maps")).send(message);
            message.setString("note", "n".repeat(20_000));
            session.createProducer(session.createQueue("large-maps")).send(message);
        }
        open("queues/%2F/maps");
        peekAndOpen("account");
        browser.awaitText(".messages .fields td", "1876543210987654321");

        open("queues/%2F/large-maps");
        peekAndOpen("");
        browser.click("Load whole value");
        browser.awaitText(".messages .fields td", "1876543210987654321");
    }

    @Test
    void consulKeyWithLeadingSlashIsRefused() throws Exception {
        open("consul");
        browser.click("New key…");
        browser.fill("key", "/lead/slash");
        browser.click("Create");
        browser.awaitText("dialog [role=alert]", "slash");
        String url = node.httpUrl() + "/api/v1/kv/keys/%2Flead?store=consul";
        assertThat(TestHttp.call("PUT", url, "{\"value\":\"v\"}").body()).contains("slash");
        assertThat(get("kv/keys?store=consul").get("items")).isEmpty();
    }

    @Test
    void oddQueueNamesAreDistinctAndManageable() throws Exception {
        for (String name : List.of(".", "..", "a b", " a b", "a  b")) {
            channel.queueDeclare(name, true, false, false, null);
        }
        open("queues");
        browser.awaitText("tbody", "a b");
        assertThat(browser.texts("tbody .row")).contains("a b", "␣a b", "a␣␣b");
        for (String name : List.of(".", "..")) {
            browser.click(name);
            browser.click("Delete…");
            browser.click("Delete");
            browser.awaitText("h1", "Queues");
        }
        assertThat(get("messaging/queues").findValuesAsString("name"))
                .contains("a b")
                .doesNotContain(".", "..");
    }

    @Test
    void copyKeepsItsPartitionAndResetAppliesItsPreview() throws Exception {
        call("PUT", "messaging/topics/copies", "{'partitions':6}");
        call(
                "POST",
                "messaging/topics/copies/records",
                "{'records':[{'payload':'first','key':'k','partition':4}]}");
        open("topics/topics/copies/records");
        browser.awaitText(".records", "first");
        browser.script("document.querySelector('.records .row').click()");
        browser.click("Produce a copy…");
        browser.click("Produce");
        browser.awaitText("Produced to partition 4 at offset 1.");

        Conditions.await(
                "the coordinator",
                Duration.ofMinutes(1),
                () ->
                        TestHttp.call(
                                                "PUT",
                                                node.httpUrl()
                                                        + "/api/v1/messaging/groups/readers/topics/copies",
                                                "{\"to\":\"latest\"}")
                                        .status()
                                == 200);
        open("topics/groups/readers");
        for (String time :
                List.of("2020-01-05 06:00:00", "2020-01-05 06:00:00+08:00", "1578204000000")) {
            browser.click("Reset offsets…");
            browser.fill("to", time);
            browser.click("Preview");
            browser.awaitText("dialog li", "partition 4: from 2 to 0");
            browser.click("Cancel");
        }

        browser.click("Reset offsets…");
        browser.fill("to", "2020-02-30 06:00:00");
        browser.click("Preview");
        browser.awaitText("dialog [role=alert]", "invalid value");
        String record = "{'records':[{'payload':'p','partition':4}]}";
        call("POST", "messaging/topics/copies/records", record);
        browser.fill("to", "latest");
        browser.click("Preview");
        browser.awaitText("dialog li", "partition 4: from 2 to 3");
        call("POST", "messaging/topics/copies/records", record);
        submit("Reset");
        assertThat(get("messaging/groups/readers").at("/positions/4/lag").intValue()).isOne();
    }
}
