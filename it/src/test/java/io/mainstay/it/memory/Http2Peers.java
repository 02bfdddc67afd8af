package io.mainstay.it.memory;

import io.netty.bootstrap.Bootstrap;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.codec.http2.DefaultHttp2DataFrame;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.DefaultHttp2HeadersFrame;
import io.netty.handler.codec.http2.Http2DataFrame;
import io.netty.handler.codec.http2.Http2FrameCodecBuilder;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2HeadersFrame;
import io.netty.handler.codec.http2.Http2MultiplexHandler;
import io.netty.handler.codec.http2.Http2Settings;
import io.netty.handler.codec.http2.Http2StreamChannelBootstrap;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;

/// HTTP/2 clients, by default each on a connection of its own, and a service with endless responses.
final class Http2Peers implements AutoCloseable {

    private static final ByteBuf CHUNK =
            Unpooled.unreleasableBuffer(Unpooled.directBuffer().writeZero(16 << 10));

    private final EventLoopGroup loop =
            new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
    private final Set<String> statuses = ConcurrentHashMap.newKeySet();

    private final Queue<Channel> connections = new ConcurrentLinkedQueue<>();

    private @Nullable Channel shared;

    /// Returns the port.
    int startService(int maxStreams) throws InterruptedException {
        ChannelHandler responder =
                new ChannelInitializer<>() {
                    @Override
                    protected void initChannel(Channel stream) {
                        stream.pipeline()
                                .addLast(
                                        new SimpleChannelInboundHandler<Http2HeadersFrame>() {
                                            @Override
                                            protected void channelRead0(
                                                    ChannelHandlerContext context,
                                                    Http2HeadersFrame frame) {
                                                stream.write(
                                                        new DefaultHttp2HeadersFrame(
                                                                new DefaultHttp2Headers()
                                                                        .status("200")));
                                                sendMore(stream);
                                            }
                                        });
                    }
                };
        Channel listener =
                new ServerBootstrap()
                        .group(loop)
                        .channel(NioServerSocketChannel.class)
                        .childHandler(
                                new ChannelInitializer<>() {
                                    @Override
                                    protected void initChannel(Channel channel) {
                                        connections.add(channel);
                                        channel.pipeline()
                                                .addLast(
                                                        Http2FrameCodecBuilder.forServer()
                                                                .initialSettings(
                                                                        new Http2Settings()
                                                                                .maxConcurrentStreams(
                                                                                        maxStreams))
                                                                .build(),
                                                        new Http2MultiplexHandler(responder));
                                    }
                                })
                        .bind(InetAddress.getLoopbackAddress(), 0)
                        .sync()
                        .channel();
        return ((InetSocketAddress) listener.localAddress()).getPort();
    }

    /// Makes all later requests use one connection.
    void shareConnection(URI uri) throws InterruptedException {
        shared = connect(uri);
    }

    /// Sends a body of this many chunks of 16 KiB, and returns the status.
    CompletableFuture<String> post(URI uri, int chunks) throws InterruptedException {
        CompletableFuture<String> status = new CompletableFuture<>();
        Channel stream =
                open(
                        uri,
                        new SimpleChannelInboundHandler<Http2HeadersFrame>() {
                            @Override
                            protected void channelRead0(
                                    ChannelHandlerContext context, Http2HeadersFrame frame) {
                                status.complete(frame.headers().status().toString());
                            }
                        });
        stream.write(
                new DefaultHttp2HeadersFrame(
                        headersOf(uri)
                                .add(
                                        "content-type",
                                        uri.getPath().endsWith("/stream")
                                                ? "application/grpc"
                                                : "text/plain")));
        for (int i = 1; i <= chunks; i++) {
            stream.writeAndFlush(new DefaultHttp2DataFrame(CHUNK.duplicate(), i == chunks));
        }
        return status;
    }

    Set<String> uploadStatuses() {
        return Set.copyOf(statuses);
    }

    void upload(URI uri) throws InterruptedException {
        Channel stream =
                open(
                        uri,
                        new SimpleChannelInboundHandler<Http2HeadersFrame>() {
                            @Override
                            protected void channelRead0(
                                    ChannelHandlerContext context, Http2HeadersFrame frame) {
                                statuses.add(frame.headers().status().toString());
                                context.channel().parent().close();
                            }
                        });
        stream.write(new DefaultHttp2HeadersFrame(headersOf(uri)));
        sendMore(stream);
    }

    /// Makes a gRPC call, and stops reading once it has this many bytes.
    CompletableFuture<Void> download(URI uri, int bytes) throws InterruptedException {
        CompletableFuture<Void> received = new CompletableFuture<>();
        open(
                        uri,
                        new SimpleChannelInboundHandler<Http2DataFrame>() {
                            private long missingBytes = bytes;

                            @Override
                            protected void channelRead0(
                                    ChannelHandlerContext context, Http2DataFrame frame) {
                                missingBytes -= frame.content().readableBytes();
                                if (missingBytes <= 0) {
                                    context.channel().config().setAutoRead(false);
                                    received.complete(null);
                                }
                            }

                            @Override
                            public void channelInactive(ChannelHandlerContext context) {
                                received.completeExceptionally(
                                        new IOException("The stream has ended"));
                            }
                        })
                .writeAndFlush(
                        new DefaultHttp2HeadersFrame(
                                headersOf(uri).add("content-type", "application/grpc"), true));
        return received;
    }

    private static Http2Headers headersOf(URI uri) {
        return new DefaultHttp2Headers()
                .method("POST")
                .scheme("http")
                .authority("a")
                .path(uri.getPath());
    }

    private Channel connect(URI uri) throws InterruptedException {
        return new Bootstrap()
                .group(loop)
                .channel(NioSocketChannel.class)
                .handler(
                        new ChannelInitializer<>() {
                            @Override
                            protected void initChannel(Channel channel) {
                                connections.add(channel);
                                channel.pipeline()
                                        .addLast(
                                                Http2FrameCodecBuilder.forClient().build(),
                                                new Http2MultiplexHandler(
                                                        new ChannelInboundHandlerAdapter()));
                            }
                        })
                .connect(uri.getHost(), uri.getPort())
                .sync()
                .channel();
    }

    private Channel open(URI uri, ChannelHandler streamHandler) throws InterruptedException {
        Channel connection = shared == null ? connect(uri) : shared;
        return new Http2StreamChannelBootstrap(connection)
                .handler(streamHandler)
                .open()
                .sync()
                .getNow();
    }

    private static void sendMore(Channel stream) {
        stream.writeAndFlush(new DefaultHttp2DataFrame(CHUNK.duplicate()))
                .addListener(
                        sent -> {
                            if (sent.isSuccess()) {
                                stream.eventLoop().execute(() -> sendMore(stream));
                            }
                        });
    }

    @Override
    public void close() {
        // A loop that is running tasks when it is shut down without a quiet period leaves its
        // channels open. Closing behind the codec skips its wait for open streams.
        loop.submit(
                        () ->
                                connections.stream()
                                        .filter(Channel::isOpen)
                                        .forEach(each -> each.pipeline().firstContext().close()))
                .syncUninterruptibly();
        loop.shutdownGracefully(0, 1, TimeUnit.SECONDS).syncUninterruptibly();
    }
}
