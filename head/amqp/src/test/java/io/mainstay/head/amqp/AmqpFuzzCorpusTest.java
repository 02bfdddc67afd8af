package io.mainstay.head.amqp;

import org.junit.jupiter.api.Test;

import java.util.HexFormat;

/// Replays the fuzzer's corpus: inputs that each reach unique code, and inputs that once caused a
/// failure.
class AmqpFuzzCorpusTest {

    @Test
    void corpusInputsCauseNoInternalError() {
        for (byte[] input : AmqpFrameCorpus.of("/fuzz-corpus.hex")) {
            try {
                AmqpFuzz.fuzzerTestOneInput(input);
            } catch (RuntimeException | AssertionError failed) {
                throw new AssertionError(HexFormat.of().formatHex(input), failed);
            }
        }
    }

    @Test
    void stockClientFramesCauseNoInternalError() {
        for (byte[] frame : AmqpFrameCorpus.frames()) {
            byte[] input = new byte[frame.length + 1];
            System.arraycopy(frame, 0, input, 1, frame.length);
            AmqpFuzz.fuzzerTestOneInput(input);
        }
    }
}
