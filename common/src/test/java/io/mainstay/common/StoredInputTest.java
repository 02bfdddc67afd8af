package io.mainstay.common;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static java.nio.charset.StandardCharsets.UTF_8;

import org.junit.jupiter.api.Test;

import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;

class StoredInputTest {

    @Test
    void fieldsOfAnySizeAreReadAcrossWindows() {
        Random random = new Random(1);
        List<String> texts = new ArrayList<>();
        FieldWriter out = new FieldWriter(16);
        for (int i = 0; i < 20_000; i++) {
            String text = ("é" + i).repeat(random.nextInt(i % 1000 == 0 ? 40_000 : 4));
            texts.add(text);
            out.number(-i).text(text).flag(i % 2 == 0).bytesOrNull(text.getBytes(UTF_8));
        }
        FieldReader in = new FieldReader(StoredInput.of(out.finish()));
        for (int i = 0; i < texts.size(); i++) {
            assertThat(in.number()).isEqualTo(-i);
            assertThat(in.text()).isEqualTo(texts.get(i));
            assertThat(in.flag()).isEqualTo(i % 2 == 0);
            assertThat(in.bytesOrNull()).isEqualTo(texts.get(i).getBytes(UTF_8));
        }
        assertThat(in.hasMore()).isFalse();
    }

    @Test
    void aSourceThatEndsEarlyFails() {
        StoredInput in = new StoredInput((target, _) -> target.putInt(1), 0, 8);
        assertThatThrownBy(in::getLong).isInstanceOf(UncheckedIOException.class);
    }
}
