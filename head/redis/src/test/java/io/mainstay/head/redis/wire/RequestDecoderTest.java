package io.mainstay.head.redis.wire;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.keyspace.api.Bytes;
import io.mainstay.platform.sim.Fuzzer;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

class RequestDecoderTest {
    private static final int MAX_BYTES = 100;
    private static final String GET = "*2\r\n$3\r\nGET\r\n$1\r\nk\r\n";
    private static final String TOO_LARGE =
            "*3\r\n$3\r\nSET\r\n$1\r\nk\r\n$200\r\n" + "PING\n".repeat(40) + "\r\n";
    private static final String INLINE = "SET \"a \\x41\\n\\\"\" 'b\\'\\n' \"\"\r\n";

    /// Returns each request with `|` between its arguments, and then the error if there is one.
    private static List<String> decode(byte[] input, int bytesPerRead) {
        RequestDecoder decoder = new RequestDecoder();
        ByteBuf in = Unpooled.buffer();
        List<String> requests = new ArrayList<>();
        try {
            for (int at = 0; at < input.length; at += bytesPerRead) {
                in.writeBytes(input, at, Math.min(bytesPerRead, input.length - at));
                while (decoder.next(in, MAX_BYTES) instanceof byte[][] request) {
                    requests.add(
                            Stream.of(request).map(Bytes::latin1).collect(Collectors.joining("|")));
                }
            }
        } catch (RespProtocolException invalid) {
            requests.add(invalid.isOtherProtocol() ? "dropped" : "error");
        }
        return requests;
    }

    private static List<String> decode(String input) {
        return decode(Bytes.latin1(input), 7);
    }

    @Test
    void arraysAndInlineCommandsMayAlternate() {
        assertThat(decode(GET + "\r\n*0\r\n*-1\r\n" + INLINE + "PING\n"))
                .containsExactly("GET|k", "SET|a A\n\"|b'\\n|", "PING");
    }

    @Test
    void requestAboveTheLimitIsSkipped() {
        assertThat(decode(TOO_LARGE + GET)).containsExactly("", "GET|k");
    }

    @Test
    void endlessInlineCommandIsAnError() {
        assertThat(decode("a".repeat(70_000))).containsExactly("error");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "*x\r\n",
                "*3000000000\r\n",
                "*1\r\n:1\r\n",
                "*1\r\n$-1\r\n",
                "*1\r\n$1\r\nab\r\n",
                "GET \"a\n",
                "GET 'a'b\n"
            })
    void malformedInputIsAnError(String input) {
        assertThat(decode(input)).containsExactly("error");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "GET / HTTP/1.1\r\n",
                "POST /\r\n",
                "PUT /a HTTP/1.0\r\n",
                "Host: a\r\n",
                "\026\003\001\n"
            })
    void otherProtocolsAreDropped(String start) {
        assertThat(decode(start + GET)).containsExactly("dropped");
    }

    @Test
    void fuzzedInputDecodesTheSameHoweverItIsSplit() throws InterruptedException {
        Fuzzer.ofText(GET + GET, INLINE + GET, TOO_LARGE + INLINE, "*2147483647\r\n$536870912\r\na")
                .run(
                        5_000,
                        input ->
                                assertThat(decode(input, 1))
                                        .isEqualTo(decode(input, Integer.MAX_VALUE)));
    }
}
