package io.mainstay.head.amqp;

import io.mainstay.messaging.message.FieldTable;
import io.mainstay.messaging.message.FieldTableCodec;
import io.mainstay.messaging.message.FieldTableException;
import io.mainstay.platform.sim.Fuzzer;

import org.junit.jupiter.api.Test;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;

class AmqpParsersFuzzTest {

    @Test
    void framesAfterTheHandshake() throws Exception {
        // A leading zero makes the target send the bytes unchanged.
        byte[][] sessions =
                Arrays.stream(AmqpFrameCorpus.frames())
                        .map(frame -> ByteBuffer.allocate(1 + frame.length).put(1, frame).array())
                        .toArray(byte[][]::new);

        Fuzzer.of(sessions).run(300, AmqpFuzz::fuzzerTestOneInput);
    }

    @Test
    void fieldTables() throws Exception {
        FieldTable inner = FieldTable.EMPTY.with("n", 7L);
        FieldTable table =
                FieldTable.EMPTY
                        .with("text", "value")
                        .with("table", inner)
                        .with("list", List.of(1, true, 1.5, inner, List.of("a")));

        Fuzzer.of(FieldTableCodec.encode(table))
                .rejectingWith(FieldTableException.class)
                .run(3_000, input -> FieldTableCodec.decode(ByteBuffer.wrap(input)));
    }

    @Test
    void saslResponses() throws Exception {
        Fuzzer.ofText("\0ann\0secret", "\5LOGINS\0\0\0\1a\10PASSWORDS\0\0\0\1b")
                .run(
                        1_000,
                        input -> {
                            AmqpSaslParser.parsePlain(input);
                            AmqpSaslParser.parseAmqplain(input);
                        });
    }
}
