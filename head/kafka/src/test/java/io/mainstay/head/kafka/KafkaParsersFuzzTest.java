package io.mainstay.head.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.platform.sim.Fuzzer;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.DecoderException;

import org.junit.jupiter.api.Test;

/// Kafka's own classes parse the content of a request; only the framing is ours.
class KafkaParsersFuzzTest {

    @Test
    void framingBeforeLogin() throws Exception {
        byte[] requests = {0, 0, 0, 4, 0, 18, 0, 3, 0, 0, 0, 6, 0, 3, 0, 9, 1, 1};

        Fuzzer.of(requests)
                .rejectingWith(DecoderException.class)
                .run(2_000, KafkaParsersFuzzTest::split);
    }

    private static void split(byte[] input) {
        EmbeddedChannel channel =
                new EmbeddedChannel(
                        new KafkaRequestDecoder(
                                100 << 20, new RequestMemory(1 << 20), () -> false, () -> {}));
        // Heap buffers count against the fuzzer's cap.
        channel.config().setAllocator(new UnpooledByteBufAllocator(false));
        try {
            int half = input.length / 2;
            channel.writeInbound(
                    Unpooled.wrappedBuffer(input, 0, half),
                    Unpooled.wrappedBuffer(input, half, input.length - half));
            ByteBuf sent = Unpooled.wrappedBuffer(input);
            for (Object request : channel.inboundMessages()) {
                assertThat(request).isEqualTo(sent.readSlice(sent.readInt()));
            }
        } finally {
            channel.finishAndReleaseAll();
        }
    }
}
