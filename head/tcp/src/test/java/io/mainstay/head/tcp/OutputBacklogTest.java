package io.mainstay.head.tcp;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.Unpooled;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.channel.embedded.EmbeddedChannel;

import org.junit.jupiter.api.Test;

class OutputBacklogTest {

    @Test
    void aClosingChannelHasNoBacklog() {
        long[] whileClosing = {-1};
        EmbeddedChannel channel =
                new EmbeddedChannel() {
                    @Override
                    protected void doClose() throws Exception {
                        assertThat(isActive()).isTrue();
                        whileClosing[0] = OutputBacklog.bytesOf(this);
                        super.doClose();
                    }
                };
        channel.config().setWriteBufferWaterMark(new WriteBufferWaterMark(10, 20));
        var _ = channel.write(Unpooled.wrappedBuffer(new byte[1_000]));
        assertThat(OutputBacklog.bytesOf(channel)).isBetween(990L, 2_000L);

        var _ = channel.close();
        assertThat(whileClosing).containsExactly(0);
    }
}
