package io.mainstay.head.gateway.upstream;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http2.DefaultHttp2DataFrame;
import io.netty.handler.codec.http2.Http2DataFrame;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.nio.charset.StandardCharsets;

class SmallFrameMergerTest {

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void waitingFramesAreMergedInOrder(boolean endsStream) {
        EmbeddedChannel stream = new EmbeddedChannel(new SmallFrameMerger());
        StringBuilder sent = new StringBuilder();
        for (int i = 0; i < 5_000; i++) {
            String text = i == 3_000 ? "large".repeat(200) : i + ",";
            sent.append(text);
            stream.write(
                    new DefaultHttp2DataFrame(
                            Unpooled.copiedBuffer(text, StandardCharsets.US_ASCII),
                            endsStream && i == 4_999));
        }
        stream.flush();
        stream.runPendingTasks();

        assertThat(stream.outboundMessages())
                .hasSizeLessThan(SmallFrameMerger.MAX_PENDING_FRAMES + 12);
        StringBuilder received = new StringBuilder();
        boolean hasEnded = false;
        while (stream.readOutbound() instanceof Http2DataFrame frame) {
            assertThat(hasEnded).isFalse();
            hasEnded = frame.isEndStream();
            received.append(frame.content().toString(StandardCharsets.US_ASCII));
            frame.release();
        }
        assertThat(received.toString()).isEqualTo(sent.toString());
        assertThat(hasEnded).isEqualTo(endsStream);
    }
}
