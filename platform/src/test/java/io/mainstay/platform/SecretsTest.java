package io.mainstay.platform;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import java.util.stream.Stream;

class SecretsTest {

    @Test
    void aTextCanBeTheValueOfAnOption() {
        assertThat(Stream.generate(() -> Secrets.text(32)).limit(2_000))
                .doesNotHaveDuplicates()
                .allMatch(text -> text.matches("\\w[\\w-]{42}"));
    }
}
