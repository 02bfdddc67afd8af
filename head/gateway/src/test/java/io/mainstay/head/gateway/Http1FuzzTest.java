package io.mainstay.head.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.gateway.http.HeaderFields;
import io.mainstay.head.gateway.http1.BadMessageException;
import io.mainstay.head.gateway.http1.Http1MessageReader;
import io.mainstay.head.gateway.http1.RequestHead;
import io.mainstay.head.gateway.http1.ResponseHead;
import io.mainstay.platform.sim.Fuzzer;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;

import org.junit.jupiter.api.Test;

import java.nio.charset.StandardCharsets;

/// Fuzzes the HTTP/1.1 reader. However its input is split, it finds the same messages.
class Http1FuzzTest {

    private static final String CHUNKED =
            "Transfer-Encoding: chunked\r\n\r\n3;x=y\r\nabc\r\nA\r\n0123456789\r\n0\r\nSum: 1\r\n\r\n";

    @Test
    void requests() throws Exception {
        Fuzzer.ofText(
                        "GET /a/%2Fb?c=d HTTP/1.1\r\nHost: shop\r\nConnection: keep-alive, x\r\n\r\n"
                                + "PUT http://shop/a HTTP/1.0\r\nHost: shop\r\nContent-Length: 2\r\n\r\nok",
                        "POST / HTTP/1.1\r\nHost: shop:80\r\nExpect: 100-continue\r\n" + CHUNKED)
                .rejectingWith(BadMessageException.class)
                .run(4_000, input -> readWholeAndSplit(input, true));
    }

    @Test
    void responses() throws Exception {
        Fuzzer.ofText(
                        "HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\nokHTTP/1.1 204 \r\n\r\n",
                        "HTTP/1.0 500 Failed\r\nConnection: close\r\n\r\nuntil the end",
                        "HTTP/1.1 200 OK\r\n" + CHUNKED)
                .rejectingWith(BadMessageException.class)
                .run(4_000, input -> readWholeAndSplit(input, false));
    }

    private static void readWholeAndSplit(byte[] input, boolean requests)
            throws BadMessageException {
        String whole = read(input, requests, input.length);
        try {
            assertThat(read(input, requests, 1 + input.length / 7)).isEqualTo(whole);
        } catch (BadMessageException e) {
            throw new AssertionError("Rejected only when split", e);
        }
    }

    private static String read(byte[] input, boolean requests, int step)
            throws BadMessageException {
        StringBuilder found = new StringBuilder();
        Http1MessageReader reader =
                new Http1MessageReader(
                        new Http1MessageReader.ReadListener() {
                            @Override
                            public long onHead(byte[] bytes, int end) throws BadMessageException {
                                long length =
                                        requests
                                                ? RequestHead.parse(bytes, end).length()
                                                : ResponseHead.parse(bytes, end, false).length();
                                found.append("<head ").append(length).append('>');
                                return length;
                            }

                            @Override
                            public void onBody(ByteBuf chunk) {
                                found.append(chunk.toString(StandardCharsets.ISO_8859_1));
                                chunk.release();
                            }

                            @Override
                            public void onMessageEnd(HeaderFields trailers) {
                                found.append("<end>");
                            }

                            @Override
                            public boolean isPaused() {
                                return false;
                            }
                        });
        for (int at = 0; at < input.length; at += step) {
            reader.read(Unpooled.wrappedBuffer(input, at, Math.min(step, input.length - at)));
        }
        return found.toString();
    }
}
