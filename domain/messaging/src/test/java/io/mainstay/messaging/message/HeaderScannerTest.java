package io.mainstay.messaging.message;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.messaging.message.MessageProperties.Property;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;

class HeaderScannerTest {

    private static final String NAME = "traceparent";

    private static @Nullable String find(MessageProperties properties) {
        return find(properties.stored());
    }

    private static @Nullable String find(ByteBuffer properties) {
        int before = properties.position();
        String found =
                HeaderScanner.findString(properties, NAME.getBytes(StandardCharsets.ISO_8859_1));
        assertThat(properties.position()).isEqualTo(before);
        return found;
    }

    private static FieldTable everyType() {
        return FieldTable.EMPTY
                .with("t", true)
                .with("b", (byte) 1)
                .with("B", new FieldValue.UnsignedByte(200))
                .with("s", (short) 1)
                .with("u", new FieldValue.UnsignedShort(60_000))
                .with("I", 1)
                .with("i", new FieldValue.UnsignedInt(4_000_000_000L))
                .with("l", 1L)
                .with("f", 1f)
                .with("d", 1d)
                .with("D", new BigDecimal("1.5"))
                .with("S", "traceparent")
                .with("x", new FieldValue.Bytes(new byte[] {1, 2}))
                .with("T", new FieldValue.Timestamp(1))
                .with("A", List.of("traceparent", 1))
                .with("F", FieldTable.EMPTY.with(NAME, "of a table within"))
                .with("V", FieldValue.Void.VOID)
                .with("traceparen", "shorter")
                .with("traceparenT", "another");
    }

    @Test
    void stringIsFoundAfterValuesOfEveryType() {
        MessageProperties properties =
                MessageProperties.NONE
                        .withText(Property.CONTENT_TYPE, "text/plain")
                        .withText(Property.CONTENT_ENCODING, "gzip")
                        .withText(Property.MESSAGE_ID, "m")
                        .withHeaders(everyType().with(NAME, "00-a").with("z", 1));

        assertThat(find(properties)).isEqualTo("00-a");
    }

    @Test
    void byteArrayIsReadAsString() {
        byte[] bytes = "00-b".getBytes(StandardCharsets.ISO_8859_1);
        FieldTable headers = FieldTable.EMPTY.with(NAME, new FieldValue.Bytes(bytes));

        assertThat(find(MessageProperties.NONE.withHeaders(headers))).isEqualTo("00-b");
    }

    @Test
    void absentOrNonStringHeaderIsNotFound() {
        assertThat(find(MessageProperties.NONE)).isNull();
        assertThat(find(ByteBuffer.allocate(0))).isNull();
        assertThat(find(MessageProperties.NONE.withText(Property.CONTENT_TYPE, NAME))).isNull();
        assertThat(find(MessageProperties.NONE.withHeaders(FieldTable.EMPTY))).isNull();
        assertThat(find(MessageProperties.NONE.withHeaders(everyType()))).isNull();
        assertThat(find(MessageProperties.NONE.withHeaders(FieldTable.EMPTY.with(NAME, 1L))))
                .isNull();
    }

    @Test
    void lastValueOfANameWins() {
        byte[] name = FieldTableCodec.shortStringBytes(NAME);
        ByteBuffer table = ByteBuffer.allocate(200);
        table.putShort((short) 0x2000).putInt(0);
        for (String value : List.of("first", "second")) {
            table.put((byte) name.length).put(name).put((byte) 'S').putInt(value.length());
            table.put(value.getBytes(StandardCharsets.ISO_8859_1));
        }
        table.putInt(2, table.position() - 6).flip();

        assertThat(find(table)).isEqualTo("second");
    }

    @Test
    void headersWithBccAreRead() {
        FieldTable headers = FieldTable.EMPTY.with("BCC", List.of("somewhere")).with(NAME, "00-c");

        assertThat(find(MessageProperties.NONE.withHeaders(headers))).isEqualTo("00-c");
    }
}
