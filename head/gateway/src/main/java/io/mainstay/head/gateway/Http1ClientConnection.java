package io.mainstay.head.gateway;

import io.mainstay.gateway.filter.DirectResponse;
import io.mainstay.gateway.http.GatewayRequest;
import io.mainstay.gateway.http.HeaderFields;
import io.mainstay.head.base.traffic.ClientTraffic;
import io.mainstay.head.gateway.http1.BadMessageException;
import io.mainstay.head.gateway.http1.Http1MessageReader;
import io.mainstay.head.gateway.http1.RequestHead;
import io.mainstay.head.gateway.upstream.UpstreamChannel;
import io.mainstay.head.tcp.TcpConnection;
import io.mainstay.head.tcp.TcpServer;
import io.mainstay.head.tcp.UnreadOutputGuard;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.EventLoop;
import io.netty.handler.ssl.SniHandler;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.concurrent.ScheduledFuture;

import org.jspecify.annotations.Nullable;

import java.net.InetSocketAddress;
import java.security.cert.X509Certificate;
import java.util.ArrayDeque;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/// Serves one HTTP/1.1 client connection. Requests are handled one at a time; pipelined requests
/// wait as unparsed bytes.
final class Http1ClientConnection extends ChannelInboundHandlerAdapter
        implements DownstreamClient, TcpConnection, Http1MessageReader.ReadListener {

    private static final long IDLE_TIMEOUT_NANOS = 75_000_000_000L;

    /// Longest pause while a request head is incomplete.
    private static final long HEAD_TIMEOUT_NANOS = 20_000_000_000L;

    /// Longest pause while a request body is incomplete.
    private static final long BODY_TIMEOUT_NANOS = 60_000_000_000L;

    /// Time for a client to read the last response before the connection closes.
    private static final long LINGER_MS = 1_000;

    /// Limit on the request body bytes that are discarded after the exchange has ended.
    private static final long MAX_DISCARDED_BYTES = 1 << 20;

    private final GatewayResources resources;
    private final Function<EventLoop, EventLoopResources> loops;
    private final Http1MessageReader reader = new Http1MessageReader(this);
    private final ProtocolDetectionBuffer protocolBuffer = new ProtocolDetectionBuffer();
    private final ArrayDeque<ByteBuf> buffered = new ArrayDeque<>(0);
    private @Nullable ChannelHandlerContext context;
    private @Nullable EventLoopResources loop;
    private @Nullable InetSocketAddress remote;
    private @Nullable ProxyExchange exchange;
    private @Nullable UpstreamChannel tunnel;
    private String address = "";
    private String host = "";
    private boolean secure;
    private ClientTraffic traffic = ClientTraffic.UNTRACKED;
    private @Nullable X509Certificate certificate;
    private boolean requestDone = true;
    private boolean reading;

    /// Whether the current request can accept more bytes.
    private boolean readEnabled = true;

    private boolean closing;
    private boolean discardingInput;

    /// Whether any HTTP/1.1 bytes have arrived.
    private boolean http1Detected;

    private long discardedBytes;
    private long lastActivityNanos;

    Http1ClientConnection(
            GatewayResources resources, Function<EventLoop, EventLoopResources> loops) {
        this.resources = resources;
        this.loops = loops;
    }

    @Override
    public boolean isStreaming() {
        return true;
    }

    @Override
    public void addHandlers(ChannelPipeline pipeline) {
        traffic = TcpServer.trafficOf(pipeline.channel());
        secure = pipeline.get(SslHandler.class) != null || pipeline.get(SniHandler.class) != null;
        traffic.countMemory(
                UnreadOutputGuard.addToRelay(pipeline, resources.poolContext().unreadOutput())
                        ::countedBytes);
        pipeline.addLast(this);
    }

    @Override
    public void handlerAdded(ChannelHandlerContext added) {
        context = added;
        added.channel().config().setWriteBufferWaterMark(Http1MessageReader.WATER_MARK);
        loop = loops.apply(added.channel().eventLoop());
        if (added.channel().remoteAddress() instanceof InetSocketAddress from) {
            remote = from;
            address = from.getAddress().getHostAddress();
        }
        lastActivityNanos = resources.clock().nanoTime();
    }

    @Override
    public void onShutdown() {
        closing = true;
        if (context().isRemoved()) {
            // The connection was switched to HTTP/2, whose codec does its own graceful shutdown.
            context().channel().close();
        } else if (exchange == null && tunnel == null) {
            context().close();
        }
    }

    ChannelHandlerContext context() {
        return io.mainstay.common.Check.present(context, "connection has no channel");
    }

    ByteBufAllocator allocator() {
        return context().alloc();
    }

    @Override
    public ClientTraffic traffic() {
        return traffic;
    }

    @Override
    public String address() {
        return address;
    }

    @Override
    public String host() {
        return host;
    }

    @Override
    public @Nullable X509Certificate certificate() {
        return certificate;
    }

    /// Whether the node is shutting down and accepts no further requests.
    boolean isClosing() {
        return closing;
    }

    @Override
    public ScheduledFuture<?> schedule(long delayMs, Runnable task) {
        return context().channel().eventLoop().schedule(task, delayMs, TimeUnit.MILLISECONDS);
    }

    void write(ByteBuf bytes) {
        context().write(bytes, context().voidPromise());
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
    public boolean isWritable() {
        return context().channel().isWritable();
    }

    @Override
    public void setAutoRead(boolean enabled) {
        readEnabled = enabled;
        if (!reading) {
            updateAutoRead();
        }
    }

    /// Must not be called while parsing, because the buffer being parsed is still in `buffered`.
    private void updateAutoRead() {
        boolean autoRead = readEnabled && buffered.isEmpty();
        if (context().channel().config().isAutoRead() != autoRead) {
            context().channel().config().setAutoRead(autoRead);
        }
    }

    @Override
    public void channelRead(ChannelHandlerContext from, Object message) {
        lastActivityNanos = resources.clock().nanoTime();
        ByteBuf in = http1Detected ? (ByteBuf) message : protocolBuffer.add((ByteBuf) message);
        UpstreamChannel upstream = tunnel;
        if (in == null) {
            return;
        }
        if (discardingInput) {
            in.release();
        } else if (upstream != null) {
            upstream.sendBody(in);
            if (!upstream.isWritable()) {
                setAutoRead(false);
            }
        } else if (!http1Detected && Http2ClientStream.startsWithPreface(in)) {
            Http2ClientStream.switchToHttp2(from, in, resources, loops);
        } else {
            if (!http1Detected && secure) {
                certificate = ClientCertificateResolver.fromConnection(from.pipeline());
            }
            http1Detected = true;
            buffered.add(in);
            if (!reading) {
                parseBuffered();
            }
        }
    }

    /// Parses the buffered bytes until a request has to wait for its response.
    private void parseBuffered() {
        reading = true;
        while (!buffered.isEmpty() && !isPaused() && !discardingInput) {
            ByteBuf in = buffered.peek();
            try {
                reader.read(in);
            } catch (BadMessageException e) {
                reject(e);
            }
            if (!in.isReadable() || discardingInput) {
                ByteBuf read = buffered.poll();
                if (read != null) {
                    read.release();
                }
            }
        }
        reading = false;
        if (discardingInput) {
            releaseBuffers();
        } else {
            updateAutoRead();
        }
    }

    private void releaseBuffers() {
        protocolBuffer.release();
        buffered.forEach(ByteBuf::release);
        buffered.clear();
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext from) {
        UpstreamChannel upstream =
                tunnel != null ? tunnel : exchange == null ? null : exchange.upstream();
        if (upstream != null) {
            upstream.flush();
        }
    }

    /// The next request also waits until the client has read the earlier responses. Those that the
    /// gateway creates itself have no other backpressure.
    @Override
    public boolean isPaused() {
        return requestDone && (exchange != null || !isWritable());
    }

    @Override
    public long onHead(byte[] bytes, int end) throws BadMessageException {
        RequestHead head = RequestHead.parse(bytes, end);
        InetSocketAddress from =
                io.mainstay.common.Check.present(remote, "client has no remote address");
        int port =
                context().channel().localAddress() instanceof InetSocketAddress local
                        ? local.getPort()
                        : 0;
        GatewayRequest request =
                new GatewayRequest(
                        head.method(),
                        head.path(),
                        head.query(),
                        head.fields(),
                        from,
                        secure,
                        port,
                        resources.clock().wallMs());
        host = request.host();
        EventLoopResources loopResources =
                io.mainstay.common.Check.present(loop, "connection has no event loop");
        request.randomValue(loopResources.random().nextDouble());
        requestDone = false;
        discardedBytes = 0;
        ProxyExchange newExchange =
                new ProxyExchange(
                        this,
                        new Http1ResponseWriter(this, loopResources.headWriter(), head),
                        resources,
                        loopResources,
                        head,
                        request);
        exchange = newExchange;
        newExchange.start();
        return head.length();
    }

    @Override
    public void onBody(ByteBuf chunk) {
        ProxyExchange current = exchange;
        if (current != null) {
            current.onRequestBody(chunk);
            return;
        }
        discardedBytes += chunk.readableBytes();
        chunk.release();
        if (discardedBytes > MAX_DISCARDED_BYTES) {
            closeGracefully();
        }
    }

    @Override
    public void onMessageEnd(HeaderFields trailers) {
        requestDone = true;
        ProxyExchange current = exchange;
        if (current != null) {
            current.onRequestEnd();
        }
    }

    @Override
    public void onResponseComplete(boolean keepAlive) {
        exchange = null;
        readEnabled = true;
        lastActivityNanos = resources.clock().nanoTime();
        if (!keepAlive || closing) {
            closeGracefully();
            return;
        }
        if (!reading) {
            parseBuffered();
            channelReadComplete(context());
        }
    }

    private void reject(BadMessageException e) {
        ProxyExchange current = exchange;
        if (current != null) {
            // The body does not match its head, so the service must not see the request as
            // complete.
            exchange = null;
            current.onClientDisconnected();
        }
        if (current == null) {
            traffic.onRequest();
        }
        traffic.onError();
        DirectResponse response =
                GatewayErrors.of(e.status(), "bad-request", String.valueOf(e.getMessage()), null);
        EventLoopResources loopResources = loop;
        if (loopResources != null) {
            write(
                    loopResources
                            .headWriter()
                            .statusLine(response.status())
                            .headers(response.fields(), false)
                            .header("Content-Length", Integer.toString(response.body().length))
                            .header("Connection", "close")
                            .finish(allocator()));
            write(io.netty.buffer.Unpooled.wrappedBuffer(response.body()));
        }
        closeGracefully();
    }

    /// Closes the connection so that the client can still read the last response. Further input is
    /// read and discarded for a short time.
    private void closeGracefully() {
        discardingInput = true;
        if (requestDone && buffered.isEmpty()) {
            context()
                    .writeAndFlush(io.netty.buffer.Unpooled.EMPTY_BUFFER)
                    .addListener(ChannelFutureListener.CLOSE);
            return;
        }
        context().flush();
        if (context().channel() instanceof io.netty.channel.socket.SocketChannel socket) {
            socket.shutdownOutput();
        }
        context().channel().config().setAutoRead(true);
        schedule(LINGER_MS, () -> context().close());
    }

    @Override
    public void abortResponse() {
        context().close();
    }

    @Override
    public void startTunnel(UpstreamChannel upstream) {
        tunnel = upstream;
        while (!buffered.isEmpty()) {
            upstream.sendBody(buffered.poll());
        }
        upstream.flush();
        setAutoRead(true);
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext from) {
        ProxyExchange current = exchange;
        if (current != null) {
            current.onClientWritabilityChanged(from.channel().isWritable());
        } else if (isWritable() && !reading && !buffered.isEmpty()) {
            parseBuffered();
            channelReadComplete(from);
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext from) {
        releaseBuffers();
        ProxyExchange current = exchange;
        exchange = null;
        if (current != null) {
            current.onClientDisconnected();
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext from, Throwable cause) {
        from.close();
    }

    /// Closes the connection if it has timed out. Called every few seconds.
    void checkTimeouts() {
        long idleNanos = resources.clock().nanoTime() - lastActivityNanos;
        boolean timedOut;
        if (exchange == null) {
            timedOut =
                    idleNanos > (reader.isMidMessage() ? HEAD_TIMEOUT_NANOS : IDLE_TIMEOUT_NANOS);
        } else {
            timedOut = !requestDone && isAutoRead() && idleNanos > BODY_TIMEOUT_NANOS;
        }
        if (timedOut && tunnel == null && !context().isRemoved()) {
            context().close();
        }
    }

    private boolean isAutoRead() {
        return context().channel().config().isAutoRead();
    }
}
