package io.mainstay.platform.sim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.List;

/// Plants defects in small parsers, which the fuzzer must find.
class FuzzerTest {

    private static final byte[] SAMPLE = {0, 0, 0, 2, 'o', 'k'};

    private static Fuzzer fuzzer() {
        return Fuzzer.of(SAMPLE).rejectingWith(BufferUnderflowException.class);
    }

    @Test
    void anAllocationFromADeclaredLengthIsFound() {
        Fuzzer.Parser trusting =
                input -> {
                    ByteBuffer in = ByteBuffer.wrap(input);
                    in.get(new byte[in.getInt() & 0x3f_ffff]);
                };

        assertThatThrownBy(() -> fuzzer().run(1_000, trusting)).hasMessageContaining("allocated");
    }

    @Test
    void anUndocumentedExceptionIsFound() {
        Fuzzer.Parser unchecked = input -> ByteBuffer.wrap(input).getShort(input[3]);

        assertThatThrownBy(() -> fuzzer().run(1_000, unchecked))
                .hasCauseInstanceOf(IndexOutOfBoundsException.class);
    }

    @Test
    void aSampleThatTheParserRejectsFailsTheRun() {
        assertThatThrownBy(() -> fuzzer().run(0, input -> ByteBuffer.wrap(input).getLong()))
                .hasCauseInstanceOf(BufferUnderflowException.class);
    }

    @Test
    void inputsDependOnlyOnTheSeed() {
        InputMutator one = new InputMutator(List.of(SAMPLE), 1);
        InputMutator other = new InputMutator(List.of(SAMPLE), 1);

        for (int i = 0; i < 100; i++) {
            assertThat(one.next()).isEqualTo(other.next());
        }
    }
}
