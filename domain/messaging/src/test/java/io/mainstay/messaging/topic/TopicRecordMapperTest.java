package io.mainstay.messaging.topic;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.messaging.api.ComposedMessage;
import io.mainstay.messaging.api.TopicRecordAccess.Entry;
import io.mainstay.messaging.api.TopicRecordAccess.Header;
import io.mainstay.messaging.message.FieldTable;
import io.mainstay.messaging.message.FieldValue;
import io.mainstay.messaging.message.MessageProperties;
import io.mainstay.messaging.message.MessageProperties.Property;
import io.mainstay.messaging.message.StoredMessage;

import org.junit.jupiter.api.Test;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

class TopicRecordMapperTest {

    private static final long NOW = 1_700_000_000_123L;

    private static ComposedMessage message(
            String exchange, String routingKey, MessageProperties properties, byte[] body) {
        return new ComposedMessage(exchange, routingKey, properties, body, -1, null);
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    private static Map<String, String> headersOf(Entry record) {
        Map<String, String> byName = new TreeMap<>();
        for (Header header : record.headers()) {
            byte[] value = header.value();
            byName.put(
                    header.name(),
                    value == null ? "(none)" : new String(value, StandardCharsets.UTF_8));
        }
        return byName;
    }

    private static MessageProperties properties(StoredMessage message) throws Exception {
        return MessageProperties.of(message.properties());
    }

    @Test
    void messageRoundTripsThroughARecord() throws Exception {
        FieldTable headers =
                FieldTable.EMPTY
                        .with("n", 7L)
                        .with("list", List.of("a", 1))
                        .with("table", FieldTable.EMPTY.with("b", true))
                        .with("none", FieldValue.Void.VOID)
                        .with("raw", new FieldValue.Bytes(new byte[] {(byte) 0xff}))
                        .with("BCC", List.of("hidden"));
        MessageProperties given =
                MessageProperties.NONE
                        .withText(Property.CORRELATION_ID, "c\u00f6")
                        .withPriority(9)
                        .withTimestamp(5)
                        .withHeaders(headers);
        Entry record = TopicRecordMapper.toRecord(message("x", "a.b", given, bytes("body")), NOW);

        assertThat(record.timeMs()).isEqualTo(NOW);
        assertThat(record.key()).isEqualTo(bytes("a.b"));
        assertThat(headersOf(record))
                .containsEntry("n", "7")
                .containsEntry("list", "[a, 1]")
                .containsEntry("table", "{b=true}")
                .containsEntry("none", "(none)")
                .containsEntry("amqp.priority", "9")
                .doesNotContainKey("BCC");

        StoredMessage back = TopicRecordMapper.toMessage("orders", record);
        assertThat(back.exchange()).isEqualTo("x");
        assertThat(back.routingKey()).isEqualTo("a.b");
        assertThat(StandardCharsets.UTF_8.decode(back.body()).toString()).isEqualTo("body");
        MessageProperties read = properties(back);
        assertThat(read.correlationId()).isEqualTo("c\u00f6");
        assertThat(read.priority()).isEqualTo(9);
        assertThat(read.timestamp()).isEqualTo(5);
        assertThat(read.headers().get("n")).isEqualTo("7");
        assertThat(read.headers().get("raw")).isEqualTo(headers.get("raw"));
        assertThat(read.headers().get("none")).isEqualTo(FieldValue.Void.VOID);
    }

    @Test
    void tombstoneRoundTrips() throws Exception {
        Entry deletion = new Entry(3, NOW, bytes("k"), null, List.of());

        StoredMessage message = TopicRecordMapper.toMessage("orders", deletion);
        Entry again =
                TopicRecordMapper.toRecord(
                        message("", "orders", properties(message), new byte[0]), NOW);

        assertThat(message.bodyBytes()).isZero();
        assertThat(again.key()).isEqualTo(bytes("k"));
        assertThat(again.value()).isNull();
    }

    @Test
    void malformedRecordHeadersAreTolerated() throws Exception {
        byte[] raw = {(byte) 0xc3, 0x28};
        Entry record =
                new Entry(
                        0,
                        NOW,
                        raw,
                        bytes("v"),
                        List.of(
                                new Header("amqp.priority", bytes("high")),
                                new Header("amqp.timestamp", raw),
                                new Header("amqp.headers", bytes("x")),
                                new Header("amqp.exchange", new byte[300]),
                                new Header("n".repeat(300), bytes("x")),
                                new Header("amqp.type", null)));

        StoredMessage message = TopicRecordMapper.toMessage("orders", record);

        assertThat(message.exchange()).isEmpty();
        assertThat(message.routingKey()).isEqualTo("orders");
        MessageProperties read = properties(message);
        assertThat(read.priority()).isZero();
        assertThat(read.timestamp()).isEqualTo(NOW / 1000);
        assertThat(read.headers().get("x-key")).isEqualTo(new FieldValue.Bytes(raw));
    }
}
