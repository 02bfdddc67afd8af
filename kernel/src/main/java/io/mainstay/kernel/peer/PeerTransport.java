package io.mainstay.kernel.peer;

import io.netty.bootstrap.Bootstrap;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollChannelOption;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.epoll.EpollServerSocketChannel;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;

import java.time.Duration;

/// Selects the Netty transport for peer connections: epoll if its native library loads, otherwise
/// NIO, which cannot set `TCP_USER_TIMEOUT`.
final class PeerTransport {

    private static final boolean EPOLL = Epoll.isAvailable();

    private PeerTransport() {}

    static IoHandlerFactory ioHandlerFactory() {
        return EPOLL ? EpollIoHandler.newFactory() : NioIoHandler.newFactory();
    }

    /// @param userTimeout the connection is closed if sent data stays unacknowledged for this long
    static Bootstrap clientBootstrap(Duration userTimeout) {
        return EPOLL
                ? new Bootstrap()
                        .channel(EpollSocketChannel.class)
                        .option(EpollChannelOption.TCP_USER_TIMEOUT, (int) userTimeout.toMillis())
                : new Bootstrap().channel(NioSocketChannel.class);
    }

    /// @param userTimeout see [#clientBootstrap]
    static ServerBootstrap serverBootstrap(Duration userTimeout) {
        return EPOLL
                ? new ServerBootstrap()
                        .channel(EpollServerSocketChannel.class)
                        .childOption(
                                EpollChannelOption.TCP_USER_TIMEOUT, (int) userTimeout.toMillis())
                : new ServerBootstrap().channel(NioServerSocketChannel.class);
    }
}
