package io.mainstay.head.amqp10.message;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mainstay.head.amqp10.wire.Amqp10Exception;
import io.mainstay.head.amqp10.wire.TransferPayload;
import io.mainstay.head.amqp10.wire.ValueReader;
import io.mainstay.head.amqp10.wire.ValueWriter;
import io.mainstay.messaging.api.ComposedMessage;
import io.mainstay.messaging.api.Delivery;
import io.mainstay.messaging.api.QueueView;
import io.mainstay.messaging.message.FieldTable;
import io.mainstay.messaging.message.FieldTableException;
import io.mainstay.messaging.message.FieldValue;
import io.mainstay.messaging.message.MessageHeaders;
import io.mainstay.messaging.message.MessageProperties;
import io.mainstay.messaging.message.MessageProperties.Property;
import io.mainstay.messaging.message.StoredMessage;
import io.mainstay.platform.sim.Fuzzer;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;

import org.apache.qpid.protonj2.types.Binary;
import org.apache.qpid.protonj2.types.Decimal128;
import org.apache.qpid.protonj2.types.Decimal32;
import org.apache.qpid.protonj2.types.Decimal64;
import org.apache.qpid.protonj2.types.Symbol;
import org.apache.qpid.protonj2.types.UnknownDescribedType;
import org.apache.qpid.protonj2.types.UnsignedLong;
import org.apache.qpid.protonj2.types.messaging.AmqpSequence;
import org.apache.qpid.protonj2.types.messaging.AmqpValue;
import org.apache.qpid.protonj2.types.messaging.ApplicationProperties;
import org.apache.qpid.protonj2.types.messaging.Data;
import org.apache.qpid.protonj2.types.messaging.Footer;
import org.apache.qpid.protonj2.types.messaging.Header;
import org.apache.qpid.protonj2.types.messaging.MessageAnnotations;
import org.apache.qpid.protonj2.types.messaging.Properties;
import org.junit.jupiter.api.Test;

import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.util.Date;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Stream;

class MessageMappingTest {

    private static final NodeAddress QUEUE = new NodeAddress.Queue("q");
    private static final byte[] PROPERTIES =
            encode(
                    new Properties()
                            .setMessageId(new UUID(1, 2))
                            .setCorrelationId(new Binary(new byte[200]))
                            .setSubject("s".repeat(300))
                            .setReplyTo("/queues/a%20b")
                            .setCreationTime(1234)
                            .setGroupId("g")
                            .setGroupSequence(-1)
                            .setAbsoluteExpiryTime(5000)
                            .setUserId("bob".getBytes(UTF_8)),
                    new ApplicationProperties(
                            new TreeMap<>(
                                    Map.of(
                                            "time",
                                            new Date(1234),
                                            "x-symbol",
                                            Symbol.valueOf("s"),
                                            "big",
                                            UnsignedLong.valueOf(-1),
                                            "decimal",
                                            new Decimal32(5),
                                            "n",
                                            1))));
    private static final byte[] FOOTER = encode(new Footer(Map.of(Symbol.valueOf("x-sum"), 1)));
    private static final List<byte[]> BODIES =
            List.of(
                    encode(),
                    encode(new Data(new byte[300])),
                    encode(new Data(new byte[2]), new Data(new byte[0]), new Data(new byte[] {1})),
                    encode(new AmqpValue<>("ü")),
                    encode(new AmqpValue<>(null)),
                    encode(new AmqpValue<>(new Binary(new byte[2]))),
                    encode(new AmqpValue<>(Map.of("t", new Date(1)))),
                    encode(new AmqpValue<>(Map.of("c", 'c'))),
                    encode(
                            new AmqpValue<>(
                                    new UnknownDescribedType(Symbol.valueOf("d"), new int[] {1}))),
                    encode(new AmqpSequence<>(List.of(1)), new AmqpSequence<>(List.of("a"))));

    private static byte[] encode(Object... sections) {
        ValueWriter writer = new ValueWriter();
        for (Object section : sections) {
            if (section instanceof byte[] raw) {
                writer.append(ByteBuffer.wrap(raw));
            } else {
                writer.write(section);
            }
        }
        return ByteBufUtil.getBytes(Unpooled.wrappedBuffer(writer.bytes()));
    }

    private static byte[] message(byte[] body) {
        return encode(
                new Header().setDurable(true),
                new MessageAnnotations(
                        Map.of(Symbol.valueOf(BodyMapper.JMS_TYPE_ANNOTATION), (byte) 2)),
                PROPERTIES,
                body,
                FOOTER);
    }

    private static ComposedMessage store(byte[] message) throws Amqp10Exception {
        return MessageImporter.toStored(
                MessageSections.parse(ByteBuffer.wrap(message)), QUEUE, null, 0);
    }

    private static byte[] deliver(MessageProperties properties, byte[] body) {
        byte[] name = {};
        ByteBuffer stored =
                ByteBuffer.allocate(
                        StoredMessage.bytes(
                                name, name, properties.stored().remaining(), body.length));
        StoredMessage.writePrefix(stored, name, name, properties.stored());
        TransferPayload payload =
                MessageExporter.encode(
                        new Delivery(
                                0,
                                false,
                                0,
                                new StoredMessage(stored.put(body).flip().asReadOnlyBuffer())),
                        QueueView.Type.CLASSIC,
                        true);
        ByteBuf bytes = Unpooled.buffer();
        while (payload.remaining() > 0) {
            payload.moveTo(bytes, Math.min(100, payload.remaining()));
        }
        return ByteBufUtil.getBytes(bytes);
    }

    @Test
    void propertiesBodyAndFooterKeepTheirBytes() throws Exception {
        for (byte[] body : BODIES) {
            ComposedMessage stored = store(message(body));
            assertThat(deliver(stored.decodedProperties(), stored.body()))
                    .endsWith(encode(PROPERTIES, body, FOOTER));
        }
    }

    @Test
    void storedFormatHasGoldenBytes() throws Exception {
        ComposedMessage stored =
                store(HexFormat.of().parseHex("005373c00401a10169005375a00101005375a00102"));
        assertThat(stored.body()).containsExactly(1, 2);
        assertThat(stored.decodedProperties().messageId()).isEqualTo("i");
        assertThat(stored.get().values())
                .isEqualTo(
                        Map.of(
                                "x-mainstay-amqp10",
                                new FieldValue.Bytes(
                                        HexFormat.of()
                                                .parseHex("00000100000001005373c00401a10169"))));
    }

    @Test
    void changesByAnotherProtocolOverrideTheEnvelope() throws Exception {
        ComposedMessage stored = store(message(encode(new AmqpValue<>(5))));
        MessageProperties changed =
                stored.decodedProperties()
                        .without(Property.USER_ID)
                        .withText(Property.MESSAGE_ID, "new")
                        .withHeaders(stored.get().with("n", 2).without("time"));
        MessageSections delivered =
                MessageSections.parse(ByteBuffer.wrap(deliver(changed, PROPERTIES)));
        assertThat(delivered.properties.getUserId()).isNull();
        assertThat(delivered.properties.getMessageId()).isEqualTo("new");
        assertThat(delivered.applicationProperties.entries())
                .containsOnlyKeys("n", "x-symbol", "big", "decimal");
        assertThat(delivered.applicationProperties.get("n")).isEqualTo(2);
        assertThat(delivered.bodyClass).isEqualTo(Data.class);
    }

    @Test
    void deeplyNestedValuesAreRejected() {
        for (String level :
                List.of("00", "005377", "005399", "005328c0ff01", "c0ff01", "c1ff02", "e0ff01")) {
            ValueReader reader =
                    new ValueReader(ByteBuffer.wrap(HexFormat.of().parseHex(level.repeat(40_000))));
            assertThatThrownBy(reader::read).as(level).isInstanceOf(Amqp10Exception.class);
            assertThatThrownBy(reader::readSasl).as(level).isInstanceOf(Amqp10Exception.class);
        }
    }

    @Test
    void everyAcceptedMessageCanBeDelivered() throws Exception {
        Fuzzer.of(BODIES.stream().map(MessageMappingTest::message).toArray(byte[][]::new))
                .rejectingWith(Amqp10Exception.class)
                .run(
                        3000,
                        input -> {
                            ComposedMessage stored = store(input);
                            assertThat(deliver(stored.decodedProperties(), stored.body()))
                                    .isNotEmpty();
                        });
    }

    @Test
    void anyStoredPropertiesCanBeDelivered() throws Exception {
        ComposedMessage stored = store(message(BODIES.get(2)));
        FieldTable headers =
                stored.get()
                        .with(
                                "x-death",
                                List.of(
                                        FieldTable.EMPTY
                                                .with("count", 1L)
                                                .with("routing-keys", List.of())))
                        .with("x-ü", List.of(BigDecimal.TEN, FieldValue.Void.VOID));
        byte[][] samples =
                Stream.of(
                                headers,
                                headers.without(MessageHeaders.AMQP10).with("x-death", List.of()))
                        .map(
                                table ->
                                        ByteBufUtil.getBytes(
                                                Unpooled.wrappedBuffer(
                                                        stored.decodedProperties()
                                                                .withHeaders(table)
                                                                .withText(
                                                                        Property.CONTENT_TYPE,
                                                                        "a/ü")
                                                                .bytes())))
                        .toArray(byte[][]::new);
        Fuzzer.of(samples)
                .rejectingWith(FieldTableException.class)
                .run(
                        3000,
                        input ->
                                MessageSections.parse(
                                        ByteBuffer.wrap(
                                                deliver(
                                                        MessageProperties.of(
                                                                ByteBuffer.wrap(input)),
                                                        stored.body()))));
    }

    @Test
    void wideNumbersBecomeStringHeaders() throws Exception {
        Map<Object, String> texts =
                Map.of(
                        UnsignedLong.valueOf(-1),
                        "18446744073709551615",
                        new Decimal32(0xb18002ee),
                        "-7.50",
                        new Decimal32(0x77f8967f),
                        "9.999999E+96",
                        new Decimal32(0x7c000000),
                        "NaN",
                        new Decimal64(0x31c0000000000001L),
                        "1",
                        new Decimal128(0x303e000000000000L, 1),
                        "0.1");
        for (var each : texts.entrySet()) {
            byte[] message = encode(new ApplicationProperties(Map.of("n", each.getKey())));
            ComposedMessage stored = store(message);
            assertThat(stored.get().get("n")).isEqualTo(each.getValue());

            // Release 0.3.0 stored no header.
            MessageProperties properties = stored.decodedProperties();
            assertThat(
                            deliver(
                                    properties.withHeaders(properties.headers().without("n")),
                                    stored.body()))
                    .endsWith(message);
        }
    }
}
