package io.mainstay.head.web;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.common.memory.MemoryPool;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http.DefaultHttpRequest;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;

import org.junit.jupiter.api.Test;

class PipelinedRequestGuardTest {

    private final MemoryPool memory = MemoryPool.withLimit(1 << 20);

    /// Returns a connection that has sent the requests, unless it was closed before.
    private EmbeddedChannel pipeline(int requests) {
        EmbeddedChannel channel = new EmbeddedChannel(new PipelinedRequestGuard(memory));
        for (int i = 0; i < requests && channel.isOpen(); i++) {
            channel.writeInbound(new DefaultHttpRequest(HttpVersion.HTTP_1_1, HttpMethod.GET, "/"));
        }
        return channel;
    }

    @Test
    void onlyADeepPipelineIsClosedOnceTheBudgetIsUsedUp() {
        assertThat(pipeline(4_050).isOpen()).isTrue();
        long bytes = memory.usedBytes();

        assertThat(pipeline(1_000).isOpen()).isFalse();
        assertThat(memory.usedBytes()).isEqualTo(bytes);
        assertThat(pipeline(100).isOpen()).isTrue();
    }

    @Test
    void responsesReleaseTheBudget() {
        EmbeddedChannel channel = pipeline(100);
        assertThat(memory.usedBytes()).isPositive();

        for (int i = 0; i < 99; i++) {
            channel.writeOutbound(LastHttpContent.EMPTY_LAST_CONTENT);
        }

        assertThat(memory.usedBytes()).isEqualTo(0);
    }
}
