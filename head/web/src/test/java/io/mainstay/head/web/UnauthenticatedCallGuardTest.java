package io.mainstay.head.web;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.embedded.EmbeddedChannel;

import org.junit.jupiter.api.Test;

class UnauthenticatedCallGuardTest {

    private final UnauthenticatedCallGuard guard = new UnauthenticatedCallGuard(100);

    private EmbeddedChannel connect(int calls) {
        EmbeddedChannel channel = new EmbeddedChannel(new ChannelInboundHandlerAdapter());
        for (int i = 0; i < calls; i++) {
            assertThat(guard.admit(channel)).isEqualTo(channel.isOpen());
        }
        return channel;
    }

    @Test
    void callsCountUntilTheirConnectionLogsIn() {
        EmbeddedChannel first = connect(100);
        assertThat(connect(4).isOpen()).isTrue();
        assertThat(connect(10).isOpen()).isFalse();

        guard.onLogin(first);

        assertThat(connect(92).isOpen()).isTrue();
        // The calls of the closed connection still count.
        assertThat(connect(5).isOpen()).isFalse();
        assertThat(guard.admit(first)).isTrue();
    }
}
