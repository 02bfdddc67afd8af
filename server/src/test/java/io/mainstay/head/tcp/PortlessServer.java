package io.mainstay.head.tcp;

import io.mainstay.head.base.traffic.ProtocolTraffic;
import io.netty.channel.Channel;

import java.time.Duration;

/// A [TcpServer] that serves the channels of a test, with the same guards as an accepted socket.
public final class PortlessServer implements AutoCloseable {
    private final TcpServer<TcpConnection> server =
            new TcpServer<>(ProtocolTraffic.untracked("test"), new TcpLimits(1, Duration.ZERO));

    public void serve(Channel channel, TcpConnection connection) {
        server.addHandlers(channel, connection);
    }

    @Override
    public void close() {
        server.close();
    }
}
