package io.mainstay.head.stomp;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mainstay.messaging.client.ClientException;
import io.mainstay.platform.sim.Fuzzer;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.DecoderException;

import org.junit.jupiter.api.Test;

import java.util.List;

class StompFrameDecoderTest {
    private static final String FRAMES =
            "\r\nSEND\r\na\\c:12:30\\n😀\r\na\\c:again\r\n\r\ntext\0\nSEND\ncontent-length:3\n\na\0b\0ACK\n\n\0";

    private static List<String> decode(StompVersion version, byte[] input, int chunkBytes) {
        StompFrameDecoder decoder = new StompFrameDecoder(100);
        if (version != null) {
            decoder.setVersion(version);
        }
        EmbeddedChannel channel = new EmbeddedChannel(decoder);
        try {
            for (int at = 0; at < input.length; at += chunkBytes) {
                channel.writeInbound(
                        Unpooled.copiedBuffer(input, at, Math.min(chunkBytes, input.length - at)));
            }
            return channel.inboundMessages().stream()
                    .map(StompFrame.class::cast)
                    .map(
                            frame ->
                                    frame.command()
                                            + frame.headers()
                                            + new String(frame.body(), UTF_8))
                    .toList();
        } finally {
            channel.finishAndReleaseAll();
        }
    }

    @Test
    void fragmentationDoesNotMatter() {
        for (int chunk = 1; chunk < 100; chunk++) {
            assertThat(decode(StompVersion.V1_2, FRAMES.getBytes(UTF_8), chunk))
                    .containsExactly(
                            "SEND{a:=12:30\n😀}text", "SEND{content-length=3}a\0b", "ACK{}");
        }
    }

    @Test
    void connectAndVersion10HaveNoEscapes() {
        assertThat(decode(null, "CONNECT\npasscode:a:\\t\n\n\0".getBytes(UTF_8), 99))
                .containsExactly("CONNECT{passcode=a:\\t}");
        assertThat(decode(StompVersion.V1_0, "SEND\npath: C:\\new\n\n\0".getBytes(UTF_8), 99))
                .containsExactly("SEND{path=C:\\new}");
    }

    @Test
    void malformedAndOversizedInputIsRejectedBeforeItEnds() {
        for (String input :
                List.of(
                        "GET / HTTP/1.1\n",
                        "SEND\na\n",
                        "SEND\na:\\t\n",
                        "SEND\ncontent-length:101\n\n",
                        "SEND\ncontent-length:1\n\nab",
                        "SEND\n\n" + "x".repeat(101),
                        "SEND\n" + "a:b\n".repeat(20_000))) {
            assertThatThrownBy(() -> decode(StompVersion.V1_2, input.getBytes(UTF_8), 99))
                    .hasCauseInstanceOf(ClientException.class);
        }
        byte[] longLine = "x".repeat(StompFrameDecoder.MAX_CONNECT_BYTES + 1).getBytes(UTF_8);
        assertThatThrownBy(() -> decode(null, longLine, 99))
                .hasCauseInstanceOf(ClientException.class);
    }

    @Test
    void fuzzedInputCausesOnlyClientErrors() throws Exception {
        Fuzzer.of(FRAMES.getBytes(UTF_8))
                .run(
                        1_000,
                        input -> {
                            try {
                                decode(StompVersion.V1_2, input, 50);
                            } catch (DecoderException rejected) {
                                assertThat(rejected.getCause() instanceof ClientException).isTrue();
                            }
                        });
    }
}
