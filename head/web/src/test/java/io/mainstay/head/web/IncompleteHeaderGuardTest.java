package io.mainstay.head.web;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.common.memory.MemoryPool;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http.HttpRequestDecoder;

import org.junit.jupiter.api.Test;

import java.nio.charset.StandardCharsets;

class IncompleteHeaderGuardTest {

    private static final String MANY_HEADERS = "POST / HTTP/1.1\r\n" + "a:b\r\n".repeat(500);

    private final MemoryPool memory = MemoryPool.withLimit(100_000);

    private EmbeddedChannel connect(String... reads) {
        EmbeddedChannel channel = new EmbeddedChannel();
        channel.pipeline().addLast(RequestHeaderTimeout.DECODER, new HttpRequestDecoder());
        new IncompleteHeaderGuard(memory).install(channel.pipeline());
        for (String read : reads) {
            channel.writeInbound(Unpooled.copiedBuffer(read, StandardCharsets.US_ASCII));
        }
        channel.releaseInbound();
        return channel;
    }

    @Test
    void onlyConnectionsWithLargeHeadersAreClosedOnceTheBudgetIsUsedUp() {
        assertThat(connect(MANY_HEADERS).isOpen()).isTrue();
        assertThat(connect(MANY_HEADERS + "Content-Length: 1\r\n\r\n").isOpen()).isTrue();
        long bytes = memory.usedBytes();

        assertThat(connect(MANY_HEADERS).isOpen()).isFalse();
        assertThat(connect("\r\n\r\n" + MANY_HEADERS).isOpen()).isFalse();
        assertThat(memory.usedBytes()).isEqualTo(bytes);

        String slowBody = "POST / HTTP/1.1\r\nContent-Length: 90000\r\n\r\n" + "\n".repeat(50_000);
        assertThat(connect(slowBody, "\n").isOpen()).isTrue();
    }

    @Test
    void aCompleteRequestReleasesTheBudget() {
        assertThat(connect(MANY_HEADERS, "Content-Length: 1\r\n\r\n", "x").isOpen()).isTrue();

        assertThat(memory.usedBytes()).isEqualTo(0);
    }

    @Test
    void headersBehindACompleteRequestInTheSameReadCount() {
        String read = "POST / HTTP/1.1\r\nContent-Length: 2\r\n\r\n\n\n" + MANY_HEADERS;

        assertThat(connect(read).isOpen()).isTrue();
        assertThat(connect(read).isOpen()).isTrue();
        assertThat(connect(read).isOpen()).isFalse();
    }

    @Test
    void theBufferOfAnIncompleteLineCounts() {
        connect("POST / HTTP/1.1\r\nContent-Length: 50000\r\n\r\n" + "x".repeat(50_000) + "G");

        assertThat(memory.usedBytes()).isGreaterThan(50_000);
    }

    @Test
    void smallIncompleteRequestsAreBoundedAndCompleteOnesPass() {
        for (int i = 0; i < 100; i++) {
            connect("GET / HTTP/1.1\r\n" + "a:b\r\n".repeat(50));
        }

        assertThat(memory.usedBytes()).isBetween(200_000L, 210_000L);
        assertThat(connect("GET /livez HTTP/1.1\r\n\r\n").isOpen()).isTrue();
    }
}
