package io.mainstay.head.tcp;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerSocketChannel;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

class AcceptThrottleTest {
    private static final int CLIENTS = AcceptThrottle.MAX_PENDING + 100;

    private final EventLoopGroup acceptor =
            new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
    private final EventLoopGroup worker =
            new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
    private final CompletableFuture<Void> workerResumed = new CompletableFuture<>();
    private final CountDownLatch limitReached = new CountDownLatch(AcceptThrottle.MAX_PENDING);
    private final CountDownLatch served = new CountDownLatch(CLIENTS);
    private final AtomicInteger accepted = new AtomicInteger();
    private final List<Socket> clients = new ArrayList<>();

    @AfterEach
    void close() throws Exception {
        workerResumed.complete(null);
        for (Socket client : clients) {
            client.close();
        }
        acceptor.shutdownGracefully(0, 1, TimeUnit.MINUTES).sync();
        worker.shutdownGracefully(0, 1, TimeUnit.MINUTES).sync();
    }

    @Test
    void clientsWaitInTheBacklogWhileTheEventLoopIsBusy() throws Exception {
        Channel listener = listen();
        AcceptThrottle.install(listener);
        AcceptThrottle.install(listener);
        worker.execute(workerResumed::join);
        acceptor.submit(() -> {}).sync();

        int port = ((InetSocketAddress) listener.localAddress()).getPort();
        for (int i = 0; i < CLIENTS; i++) {
            clients.add(new Socket(InetAddress.getLoopbackAddress(), port));
        }

        assertThat(limitReached.await(1, TimeUnit.MINUTES)).isTrue();
        assertThat(acceptor.submit(() -> listener.config().isAutoRead()).get()).isFalse();
        assertThat(accepted).hasValueLessThanOrEqualTo(AcceptThrottle.MAX_PENDING + 16);
        workerResumed.complete(null);
        assertThat(served.await(1, TimeUnit.MINUTES)).isTrue();
    }

    private Channel listen() throws InterruptedException {
        return new ServerBootstrap()
                .group(acceptor, worker)
                .channel(NioServerSocketChannel.class)
                .option(ChannelOption.SO_BACKLOG, CLIENTS)
                .handler(
                        new ChannelInboundHandlerAdapter() {
                            @Override
                            public void channelRead(ChannelHandlerContext context, Object child) {
                                accepted.incrementAndGet();
                                limitReached.countDown();
                                context.fireChannelRead(child);
                            }
                        })
                .childHandler(
                        new ChannelInitializer<>() {
                            @Override
                            protected void initChannel(Channel channel) {
                                served.countDown();
                            }
                        })
                .bind(InetAddress.getLoopbackAddress(), 0)
                .sync()
                .channel();
    }
}
