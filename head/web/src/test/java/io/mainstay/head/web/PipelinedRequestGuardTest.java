package io.mainstay.head.web;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http.DefaultHttpRequest;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;

import org.junit.jupiter.api.Test;

import java.util.concurrent.atomic.AtomicLong;

class PipelinedRequestGuardTest {

    private final AtomicLong totalBytes = new AtomicLong();

    /// Returns a connection that has sent the requests, unless it was closed before.
    private EmbeddedChannel pipeline(int requests) {
        EmbeddedChannel channel =
                new EmbeddedChannel(new PipelinedRequestGuard(totalBytes, 1 << 20));
        for (int i = 0; i < requests && channel.isOpen(); i++) {
            channel.writeInbound(new DefaultHttpRequest(HttpVersion.HTTP_1_1, HttpMethod.GET, "/"));
        }
        return channel;
    }

    @Test
    void onlyADeepPipelineIsClosedOnceTheBudgetIsUsedUp() {
        assertThat(pipeline(4_050).isOpen()).isTrue();
        long bytes = totalBytes.get();

        assertThat(pipeline(1_000).isOpen()).isFalse();
        assertThat(totalBytes).hasValue(bytes);
        assertThat(pipeline(100).isOpen()).isTrue();
    }

    @Test
    void responsesReleaseTheBudget() {
        EmbeddedChannel channel = pipeline(100);
        assertThat(totalBytes).hasPositiveValue();

        for (int i = 0; i < 99; i++) {
            channel.writeOutbound(LastHttpContent.EMPTY_LAST_CONTENT);
        }

        assertThat(totalBytes).hasValue(0);
    }
}
