package io.mainstay.head.nacos.wire;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.nio.charset.Charset;

class FormDecoderTest {
    /// The first text in GBK is also valid UTF-8. The last form is that of early Go clients.
    @ParameterizedTest
    @CsvSource({"状态, GBK, &encoding=GBK", "中文, GBK, &encoding=GBK", "中文, UTF-8, ''"})
    void formKeepsItsText(String text, Charset actual, String parameter) {
        assertThat(content("content=" + text + parameter, actual, true)).isEqualTo(text);
    }

    @Test
    void invalidBytesAreNotReplaced() {
        assertThat(content("content=中文", Charset.forName("GBK"), true)).isNull();
    }

    @Test
    void anotherCallerMustConfirmTheCharsetOfItsContentType() {
        Charset gbk = Charset.forName("GBK");
        assertThat(content("content=状态", gbk, false)).isNull();
        assertThat(content("content=状态&encoding=GBK", gbk, false)).isEqualTo("状态");
        assertThat(content("content=ascii", gbk, false)).isEqualTo("ascii");
    }

    private static String content(String form, Charset actual, boolean isSdk) {
        FormDecoder decoder =
                new FormDecoder("application/x-www-form-urlencoded; charset=GBK", isSdk);
        decoder.decode(form.getBytes(actual));
        return decoder.find("content");
    }
}
