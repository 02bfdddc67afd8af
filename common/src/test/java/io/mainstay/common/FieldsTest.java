package io.mainstay.common;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

import java.nio.ByteBuffer;
import java.util.Random;

class FieldsTest {

    @Test
    void fieldsRoundTrip() {
        FieldWriter out = new FieldWriter(1);
        out.number(0).number(-1).number(Long.MAX_VALUE).number(300).flag(true);
        out.text("größer").bytes(new byte[0]).bytesOrNull(null).bytesOrNull(new byte[] {7});
        FieldReader in = new FieldReader(out.finish());
        assertThat(new long[] {in.number(), in.number(), in.number(), in.number()})
                .containsExactly(0, -1, Long.MAX_VALUE, 300);
        assertThat(in.flag()).isTrue();
        assertThat(in.text()).isEqualTo("größer");
        assertThat(in.bytes()).isEmpty();
        assertThat(in.bytesOrNull()).isNull();
        assertThat(in.bytesOrNull()).containsExactly(7);
        assertThat(in.hasMore()).isFalse();
    }

    @Test
    void lengthsAreValidatedAgainstTheRemainingBytes() {
        ByteBuffer tooLong = new FieldWriter(8).number(1L << 40).finish();
        assertThatThrownBy(() -> new FieldReader(tooLong.duplicate()).bytes())
                .isInstanceOf(Check.InvariantViolation.class);
        assertThatThrownBy(() -> new FieldReader(tooLong.duplicate()).bytesOrNull())
                .isInstanceOf(Check.InvariantViolation.class);
        Random random = new Random(1);
        for (int i = 0; i < 10_000; i++) {
            byte[] any = new byte[random.nextInt(12)];
            random.nextBytes(any);
            try {
                new FieldReader(ByteBuffer.wrap(any)).text();
            } catch (Check.InvariantViolation expected) {
                assertThat(expected)
                        .hasMessageMatching(".*(bytes left|truncated varint|ten bytes)");
            }
        }
    }
}
