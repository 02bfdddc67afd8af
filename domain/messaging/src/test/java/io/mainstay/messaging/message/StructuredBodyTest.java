package io.mainstay.messaging.message;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;

class StructuredBodyTest {

    @Test
    void storedBytesNeverChange() throws Exception {
        byte[] golden = HexFormat.of().parseHex("00000009" + "530000000161" + "750062");
        Map<String, Object> map = Map.of("a", new FieldValue.UnsignedShort('b'));
        assertThat(StructuredBody.encodeMap(map)).isEqualTo(golden);
        assertThat(StructuredBody.decodeMap(ByteBuffer.wrap(golden))).isEqualTo(map);
    }

    @Test
    void nestedValuesCountAgainstTheLimit() {
        byte[] body =
                StructuredBody.encodeList(
                        List.of(Collections.nCopies(StructuredBody.MAX_VALUES, true)));
        assertThatThrownBy(() -> StructuredBody.decodeList(ByteBuffer.wrap(body)))
                .isInstanceOf(FieldTableException.class);
    }
}
