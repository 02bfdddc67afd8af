package io.mainstay.head.rpc;

import io.grpc.netty.NettyServerBuilder;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.local.LocalAddress;
import io.netty.channel.local.LocalIoHandler;
import io.netty.channel.local.LocalServerChannel;
import io.netty.util.AttributeKey;
import io.netty.util.concurrent.DefaultThreadFactory;

import java.util.concurrent.TimeUnit;

/// Gives a [GrpcServer] the connections that another server has accepted on a shared port. They stay
/// on their event loops. gRPC listens on an in-process channel, into which they are injected.
/// Thread-safe.
public final class GrpcConnectionAdopter {

    private static final AttributeKey<Runnable> ON_ADOPTED =
            AttributeKey.valueOf(GrpcConnectionAdopter.class, "adopted");

    private final LocalServerChannel listener = new LocalServerChannel();
    private final EventLoopGroup acceptor;

    GrpcConnectionAdopter(String protocol) {
        acceptor =
                new MultiThreadIoEventLoopGroup(
                        1,
                        new DefaultThreadFactory("mainstay-" + protocol, true),
                        LocalIoHandler.newFactory()) {
                    @Override
                    public ChannelFuture register(Channel channel) {
                        Runnable onAdopted = channel.attr(ON_ADOPTED).getAndSet(null);
                        if (onAdopted == null) {
                            return super.register(channel);
                        }
                        // Runs after the task that adds gRPC's handlers.
                        channel.eventLoop().execute(onAdopted);
                        return channel.newSucceededFuture();
                    }
                };
    }

    NettyServerBuilder newBuilder() {
        return NettyServerBuilder.forAddress(LocalAddress.ANY)
                .bossEventLoopGroup(acceptor)
                .workerEventLoopGroup(acceptor)
                .channelFactory(() -> listener);
    }

    /// Appends gRPC's handlers to a connection's pipeline, and then runs `onAdopted` on its event loop.
    public void adopt(Channel connection, Runnable onAdopted) {
        connection.attr(ON_ADOPTED).set(onAdopted);
        listener.pipeline().fireChannelRead(connection);
    }

    void close() {
        var _ = acceptor.shutdownGracefully(0, 1, TimeUnit.SECONDS);
    }
}
