package io.mainstay.head.redis.wire;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.mainstay.keyspace.api.Reply;
import io.netty.buffer.UnpooledByteBufAllocator;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;

class ReplyEncoderTest {
    private static String encode(Reply reply, boolean isResp3) {
        StringBuilder wire = new StringBuilder();
        ReplyEncoder encoder =
                new ReplyEncoder(
                        UnpooledByteBufAllocator.DEFAULT,
                        chunk -> {
                            assertThat(chunk.capacity()).isLessThanOrEqualTo(64 << 10);
                            wire.append(chunk.toString(ISO_8859_1));
                            chunk.release();
                        });
        encoder.setResp3(isResp3);
        encoder.write(reply);
        encoder.flush();
        return wire.toString().replace("\r\n", " ");
    }

    @Test
    void everyTypeHasAnEncodingInBothVersions() {
        Reply all =
                Reply.array(
                        Reply.NULL,
                        Reply.NULL_ARRAY,
                        new Reply.MapOf(List.of(Reply.OK, Reply.of(-1))),
                        new Reply.SetOf(List.of(new Reply.Real(1.5))),
                        new Reply.Bool(true),
                        new Reply.BigNumber("12"),
                        new Reply.Verbatim("txt", "a"),
                        new Reply.Failure("ERR"));

        assertThat(encode(all, false))
                .isEqualTo("*8 $-1 *-1 *2 +OK :-1 *1 $3 1.5 :1 $2 12 $1 a -ERR ");
        assertThat(encode(all, true)).isEqualTo("*8 _ _ %1 +OK :-1 ~1 ,1.5 #t (12 =5 txt:a -ERR ");
    }

    @Test
    void largeValuesAreSplitIntoChunks() {
        String value = "0123456789".repeat(20_000);

        assertThat(encode(Reply.array(Reply.bulk(value), new Reply.Status(value)), false))
                .isEqualTo("*2 $200000 " + value + " +" + value + " ");
    }

    @Test
    void partsOfEverySizeAreEncodedInOrder() {
        Random random = new Random(1);
        List<Reply> items = new ArrayList<>();
        StringBuilder expected = new StringBuilder();
        for (int i = 0; i < 1_000; i++) {
            String value = String.valueOf(i % 10).repeat(random.nextInt(1 << random.nextInt(17)));
            long number = random.nextLong() >> random.nextInt(64);
            Collections.addAll(items, Reply.bulk(value), Reply.of(number));
            expected.append("$%d %s :%d ".formatted(value.length(), value, number));
        }

        assertThat(encode(new Reply.Array(items), false)).isEqualTo("*2000 " + expected);
    }
}
