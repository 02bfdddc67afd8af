package io.mainstay.head.openwire.wire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mainstay.messaging.message.FieldTable;
import io.mainstay.messaging.message.FieldTableCodec;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;

/// Tests the encoding of properties, and of map and stream bodies.
class OpenWireValuesTest {

    @ParameterizedTest
    @ValueSource(strings = {"", "plain", "nul\0inside", "größe €", "outside the BMP: 😀"})
    void stringsAreEncodedAsByDataOutput(String text) throws Exception {
        ByteArrayOutputStream expected = new ByteArrayOutputStream();
        new DataOutputStream(expected).writeUTF(text);
        ByteBuf encoded = Unpooled.buffer();

        ModifiedUtf8.writeShort(encoded, text);

        assertThat(ByteBufUtil.getBytes(encoded)).isEqualTo(expected.toByteArray());
        assertThat(ModifiedUtf8.readShort(encoded)).isEqualTo(text);
        assertThat(ModifiedUtf8.decode(text.getBytes(UTF_8))).as("standard UTF-8").isEqualTo(text);
    }

    @Test
    void valuesKeepTheirTypes() {
        List<Object> values =
                List.of(
                        true,
                        (byte) 1,
                        (short) 2,
                        3,
                        4L,
                        5f,
                        6d,
                        "x".repeat(70_000),
                        List.of(7),
                        new FieldTable(Map.of("k", "v")));

        assertThat(OpenWireValues.decodeStream(OpenWireValues.encodeStream(values)))
                .isEqualTo(values);
    }

    /// An unknown type; sizes of 2 GiB and -1; a string that ends within a character, and one that
    /// begins within one.
    @ParameterizedTest
    @ValueSource(strings = {"63", "0a7fffffff", "0affffffff", "090001c3", "09000180"})
    void malformedValueIsRejected(String hex) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> OpenWireValues.decodeStream(HexFormat.of().parseHex(hex)));
    }

    @Test
    void nestingIsLimited() {
        String listOfOne = "0c00000001";
        byte[] nested =
                HexFormat.of().parseHex(listOfOne.repeat(FieldTableCodec.MAX_NESTING) + "00");

        assertThatIllegalArgumentException().isThrownBy(() -> OpenWireValues.decodeStream(nested));
    }
}
