package io.mainstay.head.web;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.timeout.IdleStateEvent;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;

class SlowReaderFilterTest {

    private final List<Object> passed = new ArrayList<>();
    private final EmbeddedChannel channel =
            new EmbeddedChannel(
                    new SlowReaderFilter(),
                    new ChannelInboundHandlerAdapter() {
                        @Override
                        public void userEventTriggered(
                                ChannelHandlerContext context, Object event) {
                            passed.add(event);
                        }
                    });

    private boolean timesOut(IdleStateEvent event) {
        passed.clear();
        channel.pipeline().fireUserEventTriggered(event);
        return !passed.isEmpty();
    }

    @Test
    void connectionTimesOutOnlyOnceItsResponseStopsAdvancing() {
        assertThat(timesOut(IdleStateEvent.FIRST_ALL_IDLE_STATE_EVENT)).isTrue();

        var _ = channel.write(Unpooled.wrappedBuffer(new byte[1_000]));
        ChannelOutboundBuffer output = channel.unsafe().outboundBuffer();
        output.addFlush();
        assertThat(timesOut(IdleStateEvent.FIRST_ALL_IDLE_STATE_EVENT)).isFalse();
        output.removeBytes(100);
        assertThat(timesOut(IdleStateEvent.ALL_IDLE_STATE_EVENT)).isFalse();
        assertThat(timesOut(IdleStateEvent.ALL_IDLE_STATE_EVENT)).isTrue();
        channel.finishAndReleaseAll();
    }
}
