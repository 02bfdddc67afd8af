package io.mainstay.head.gateway;

import io.mainstay.gateway.filter.DirectResponse;
import io.mainstay.gateway.http.GatewayRequest;
import io.mainstay.gateway.http.HeaderFields;
import io.mainstay.head.base.traffic.ClientTraffic;
import io.mainstay.head.gateway.http1.BadMessageException;
import io.mainstay.head.gateway.http1.Http2HeaderConverter;
import io.mainstay.head.gateway.http1.RequestHead;
import io.mainstay.head.gateway.upstream.Http2InputBacklog;
import io.mainstay.head.gateway.upstream.UpstreamChannel;
import io.mainstay.head.tcp.TcpServer;
import io.mainstay.head.tcp.UnreadOutputGuard;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.EventLoop;
import io.netty.handler.codec.http2.DefaultHttp2ResetFrame;
import io.netty.handler.codec.http2.Http2DataFrame;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2FrameCodecBuilder;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2HeadersFrame;
import io.netty.handler.codec.http2.Http2MultiplexHandler;
import io.netty.handler.codec.http2.Http2ResetFrame;
import io.netty.handler.codec.http2.Http2Settings;
import io.netty.handler.codec.http2.Http2StreamChannel;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.ReferenceCountUtil;
import io.netty.util.concurrent.ScheduledFuture;

import org.jspecify.annotations.Nullable;

import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.security.cert.X509Certificate;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/// Serves one HTTP/2 request. The codec gives each stream its own channel, on the connection's
/// event loop.
final class Http2ClientStream extends ChannelInboundHandlerAdapter implements DownstreamClient {

    /// The start of the HTTP/2 connection preface.
    private static final byte[] PREFACE = "PRI * HTTP/2.0".getBytes(StandardCharsets.US_ASCII);

    /// No HTTP/1.1 method starts with this many bytes of the preface.
    private static final int MIN_PREFACE_BYTES = 4;

    private static final int MAX_STREAMS = 256;
    private static final int MAX_HEAD_BYTES = 32 << 10;

    private final GatewayResources resources;
    private final EventLoopResources loop;
    private final InetSocketAddress remote;
    private final ClientTraffic traffic;
    private final boolean secure;
    private final @Nullable X509Certificate certificate;
    private final ChannelFutureListener onConnectionClosed = _ -> closeIfPaused();
    private @Nullable ChannelHandlerContext context;
    private @Nullable ProxyExchange exchange;
    private String host = "";
    private boolean reading;

    /// Whether the request headers have arrived. Later headers are trailers, even if the response
    /// was already sent.
    private boolean headReceived;

    private Http2ClientStream(
            GatewayResources resources,
            EventLoopResources loop,
            InetSocketAddress remote,
            ClientTraffic traffic,
            boolean secure,
            @Nullable X509Certificate certificate) {
        this.resources = resources;
        this.loop = loop;
        this.remote = remote;
        this.traffic = traffic;
        this.secure = secure;
        this.certificate = certificate;
    }

    /// Whether the first bytes of a connection identify it as HTTP/2.
    static boolean startsWithPreface(ByteBuf in) {
        return in.readableBytes() >= MIN_PREFACE_BYTES && matchesPreface(in);
    }

    /// Whether the bytes match the preface so far but are too few to decide.
    static boolean isPartialPreface(ByteBuf in) {
        return in.readableBytes() < MIN_PREFACE_BYTES && matchesPreface(in);
    }

    private static boolean matchesPreface(ByteBuf in) {
        int length = Math.min(in.readableBytes(), PREFACE.length);
        for (int i = 0; i < length; i++) {
            if (in.getByte(in.readerIndex() + i) != PREFACE[i]) {
                return false;
            }
        }
        return true;
    }

    /// Replaces the handler that read `first` with the HTTP/2 codec.
    static void switchToHttp2(
            ChannelHandlerContext from,
            ByteBuf first,
            GatewayResources resources,
            Function<EventLoop, EventLoopResources> loops) {
        EventLoopResources loop = loops.apply(from.channel().eventLoop());
        InetSocketAddress remote = (InetSocketAddress) from.channel().remoteAddress();
        boolean secure = from.pipeline().get(SslHandler.class) != null;
        X509Certificate certificate = ClientCertificateResolver.fromConnection(from.pipeline());
        Http2InputBacklog backlog = new Http2InputBacklog(resources.poolContext().http2Input());
        from.pipeline()
                .addLast(
                        Http2FrameCodecBuilder.forServer()
                                .initialSettings(
                                        Http2Settings.defaultSettings()
                                                .maxConcurrentStreams(MAX_STREAMS)
                                                .maxHeaderListSize(MAX_HEAD_BYTES))
                                .build(),
                        backlog,
                        new Http2MultiplexHandler(
                                new ChannelInitializer<Http2StreamChannel>() {
                                    @Override
                                    protected void initChannel(Http2StreamChannel stream) {
                                        UnreadOutputGuard.addToRelay(
                                                stream.pipeline(),
                                                resources.poolContext().unreadOutput());
                                        Http2ClientStream handler =
                                                new Http2ClientStream(
                                                        resources,
                                                        loop,
                                                        remote,
                                                        TcpServer.trafficOf(from.channel()),
                                                        secure,
                                                        certificate);
                                        stream.pipeline().addLast(handler);
                                        backlog.add(stream, handler::dropBody);
                                    }
                                }));
        from.channel().write(Http2InputBacklog.streamWindow());
        from.fireChannelRead(first);
        from.pipeline().remove(from.handler());
    }

    @Override
    public void handlerAdded(ChannelHandlerContext added) {
        context = added;
        added.channel().parent().closeFuture().addListener(onConnectionClosed);
    }

    @Override
    public void handlerRemoved(ChannelHandlerContext removed) {
        removed.channel().parent().closeFuture().removeListener(onConnectionClosed);
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext from, Object event) {
        if (event instanceof Http2ResetFrame) {
            closeIfPaused();
        }
        from.fireUserEventTriggered(event);
    }

    /// The codec would report the stream's end only after its waiting data is read.
    private void closeIfPaused() {
        if (!context().channel().config().isAutoRead()) {
            context().close();
        }
    }

    private void dropBody() {
        if (exchange != null) {
            exchange.rejectBody();
        }
        setAutoRead(true);
    }

    ChannelHandlerContext context() {
        return io.mainstay.common.Check.present(context, "stream has no channel");
    }

    @Override
    public void channelRead(ChannelHandlerContext from, Object message) {
        reading = true;
        ProxyExchange current = exchange;
        if (message instanceof Http2HeadersFrame headers) {
            if (isMalformed(headers)) {
                // Closing the stream notifies the exchange.
                from.writeAndFlush(new DefaultHttp2ResetFrame(Http2Error.PROTOCOL_ERROR));
                return;
            }
            if (!headReceived) {
                headReceived = true;
                startExchange(headers);
            }
            if (headers.isEndStream() && exchange != null) {
                exchange.onRequestEnd();
            }
        } else if (message instanceof Http2DataFrame data && current != null) {
            boolean endStream = data.isEndStream();
            current.onRequestBody(data.content());
            if (endStream) {
                current.onRequestEnd();
            }
        } else {
            ReferenceCountUtil.release(message);
        }
    }

    /// Checks RFC 9113, 8.1 and 8.3.1: request headers need the mandatory pseudo-headers. Trailers
    /// must end the stream and have no pseudo-headers.
    private boolean isMalformed(Http2HeadersFrame frame) {
        Http2Headers headers = frame.headers();
        if (headReceived) {
            return !frame.isEndStream()
                    || headers.names().stream().anyMatch(Http2ClientStream::isPseudoHeader);
        }
        return headers.method() == null
                || (!"CONNECT".contentEquals(headers.method())
                        && (headers.scheme() == null || headers.path() == null));
    }

    private static boolean isPseudoHeader(CharSequence name) {
        return !name.isEmpty() && name.charAt(0) == ':';
    }

    private void startExchange(Http2HeadersFrame frame) {
        Http2ResponseWriter writer =
                new Http2ResponseWriter(this, "HEAD".contentEquals(frame.headers().method()));
        try {
            RequestHead head = parseHead(frame);
            GatewayRequest request =
                    new GatewayRequest(
                            head.method(),
                            head.path(),
                            head.query(),
                            head.fields(),
                            remote,
                            secure,
                            0,
                            resources.clock().wallMs());
            host = request.host();
            request.randomValue(loop.random().nextDouble());
            ProxyExchange newExchange =
                    new ProxyExchange(this, writer, resources, loop, head, request);
            exchange = newExchange;
            newExchange.start();
        } catch (BadMessageException e) {
            DirectResponse errorResponse =
                    GatewayErrors.of(
                            e.status(), "bad-request", String.valueOf(e.getMessage()), null);
            traffic.onRequest();
            traffic.onError();
            writer.writeLocal(errorResponse);
        }
    }

    private static RequestHead parseHead(Http2HeadersFrame frame) throws BadMessageException {
        Http2Headers headers = frame.headers();
        HeaderFields fields = Http2HeaderConverter.convert(headers);
        String authority = headers.authority() == null ? "" : headers.authority().toString();
        if (!authority.isEmpty()) {
            fields.set("host", authority);
        }
        return RequestHead.fromHttp2(
                String.valueOf(headers.method()),
                String.valueOf(headers.path()),
                fields,
                frame.isEndStream());
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext from) {
        reading = false;
        UpstreamChannel upstream = exchange == null ? null : exchange.upstream();
        if (upstream != null) {
            upstream.flush();
        }
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext from) {
        if (exchange != null) {
            exchange.onClientWritabilityChanged(from.channel().isWritable());
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext from) {
        if (exchange != null) {
            exchange.onClientDisconnected();
            exchange = null;
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext from, Throwable cause) {
        if (!(cause instanceof Http2Exception)) {
            from.close();
        }
        // Otherwise the codec closes the stream and reports the error to the client.
    }

    @Override
    public ClientTraffic traffic() {
        return traffic;
    }

    @Override
    public String address() {
        return remote.getAddress().getHostAddress();
    }

    @Override
    public String host() {
        return host;
    }

    @Override
    public @Nullable X509Certificate certificate() {
        return certificate;
    }

    @Override
    public ScheduledFuture<?> schedule(long delayMs, Runnable task) {
        return context().channel().eventLoop().schedule(task, delayMs, TimeUnit.MILLISECONDS);
    }

    @Override
    public boolean isWritable() {
        return context().channel().isWritable();
    }

    @Override
    public void setAutoRead(boolean enabled) {
        if (context().channel().config().isAutoRead() != enabled) {
            context().channel().config().setAutoRead(enabled);
        }
    }

    @Override
    public void flush() {
        context().flush();
    }

    @Override
    public void flushAfterRead(UpstreamChannel connection) {
        if (!reading) {
            connection.flush();
        }
    }

    @Override
    public void onResponseComplete(boolean keepAlive) {
        // The codec closes the stream when both sides have ended. Unread data would use up the
        // connection's window.
        exchange = null;
        setAutoRead(true);
    }

    @Override
    public void abortResponse() {
        exchange = null;
        context().close();
    }

    @Override
    public void startTunnel(UpstreamChannel upstream) {
        // Upgrades are never requested over HTTP/2.
    }
}
