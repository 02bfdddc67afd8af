package io.mainstay.platform;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16LE;

import io.mainstay.platform.TextDecoder.InvalidTextException;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.nio.charset.Charset;

class TextDecoderTest {

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE", "UTF-32LE", "UTF-32BE"})
    void byteOrderMarkOverridesTheDeclaredCharset(Charset charset) throws Exception {
        assertThat(TextDecoder.decode("\uFEFFa: 订单\r\n".getBytes(charset), ISO_8859_1))
                .isEqualTo("a: 订单\r\n");
    }

    @Test
    void declaredCharsetAppliesWithoutAMark() throws Exception {
        assertThat(TextDecoder.decode("é".getBytes(ISO_8859_1), ISO_8859_1)).isEqualTo("é");
        assertThat(TextDecoder.decode(new byte[0])).isEmpty();
    }

    @Test
    void otherEncodingsAreRejected() {
        assertThatExceptionOfType(InvalidTextException.class)
                .isThrownBy(() -> TextDecoder.decode("a\nköln".getBytes(ISO_8859_1)))
                .satisfies(invalid -> assertThat(invalid.line()).isEqualTo(2));
        assertThatExceptionOfType(InvalidTextException.class)
                .isThrownBy(() -> TextDecoder.decode("a: 1".getBytes(UTF_16LE)))
                .withMessageContaining("UTF-16");
    }
}
