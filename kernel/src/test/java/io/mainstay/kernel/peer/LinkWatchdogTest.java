package io.mainstay.kernel.peer;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.util.concurrent.TimeUnit;

class LinkWatchdogTest {
    private final LinkWatchdog watchdog = new LinkWatchdog(PeerLimits.DEFAULT, false, () -> {});
    private final EmbeddedChannel channel = new EmbeddedChannel(false, false, watchdog);

    @BeforeEach
    void connect() throws Exception {
        channel.register();
        channel.freezeTime();
        watchdog.onEstablished();
        run(20, true);
    }

    /// Returns the number of heartbeats in that many intervals.
    private int run(int intervals, boolean responds) {
        int heartbeats = 0;
        for (long i = 0;
                i < intervals * PeerLimits.DEFAULT.heartbeatInterval().toMillis()
                        && channel.isActive();
                i++) {
            channel.advanceTimeBy(1, TimeUnit.MILLISECONDS);
            channel.runScheduledPendingTasks();
            if (channel.readOutbound() != null) {
                heartbeats++;
                if (responds) {
                    channel.writeInbound(Unpooled.EMPTY_BUFFER);
                }
            }
        }
        return heartbeats;
    }

    @Test
    void unusedConnectionGetsFewHeartbeats() {
        assertThat(run(60, true)).isEqualTo(10);
        assertThat(channel.isActive()).isTrue();
    }

    @Test
    void unusedConnectionToASilentPeerIsClosed() {
        run(10, false);
        assertThat(channel.isActive()).isFalse();
    }

    @Test
    void requestStartsTheTimeout() {
        watchdog.onRequest();
        run(3, false);
        assertThat(channel.isActive()).isTrue();
        run(2, false);
        assertThat(channel.isActive()).isFalse();
    }
}
