package io.mainstay.head.gateway;

import io.mainstay.gateway.filter.Answer;
import io.mainstay.gateway.http.Fields;
import io.mainstay.gateway.http.Request;
import io.mainstay.head.gateway.http1.BadMessageException;
import io.mainstay.head.gateway.http1.MessageReader;
import io.mainstay.head.gateway.http1.RequestHead;
import io.mainstay.head.gateway.upstream.ServiceConnection;
import io.mainstay.head.tcp.TcpConnection;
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

/// One client over HTTP/1.1. Requests are answered one after the other; those that come early wait as bytes.
final class ClientConnection extends ChannelInboundHandlerAdapter
        implements Client, TcpConnection, MessageReader.Taker {

    private static final long IDLE_NANOS = 75_000_000_000L;

    /// For a head to come whole.
    private static final long HEAD_NANOS = 20_000_000_000L;

    /// For a body to go on.
    private static final long BODY_NANOS = 60_000_000_000L;

    /// For a client to read why it is turned away.
    private static final long LINGER_MS = 1_000;

    /// Of a body that nobody wants any more.
    private static final long MOST_UNWANTED = 1 << 20;

    private final Shared shared;
    private final Function<EventLoop, LoopParts> loops;
    private final MessageReader reader = new MessageReader(this);
    private final FirstBytes first = new FirstBytes();
    private final ArrayDeque<ByteBuf> early = new ArrayDeque<>(0);
    private @Nullable ChannelHandlerContext context;
    private @Nullable LoopParts loop;
    private @Nullable InetSocketAddress remote;
    private @Nullable Exchange exchange;
    private @Nullable ServiceConnection tunnel;
    private String address = "";
    private String host = "";
    private boolean secure;
    private @Nullable X509Certificate certificate;
    private boolean requestDone = true;
    private boolean reading;

    /// Whether the present request takes more.
    private boolean wanted = true;

    private boolean ending;
    private boolean deaf;

    /// Whether something of HTTP/1.1 has come.
    private boolean served;

    private long unwanted;
    private long lastNanos;

    ClientConnection(Shared shared, Function<EventLoop, LoopParts> loops) {
        this.shared = shared;
        this.loops = loops;
    }

    @Override
    public void addHandlers(ChannelPipeline pipeline) {
        secure = pipeline.get(SslHandler.class) != null || pipeline.get(SniHandler.class) != null;
        pipeline.addLast(this);
    }

    @Override
    public void handlerAdded(ChannelHandlerContext added) {
        context = added;
        added.channel().config().setWriteBufferWaterMark(MessageReader.WATER_MARK);
        loop = loops.apply(added.channel().eventLoop());
        if (added.channel().remoteAddress() instanceof InetSocketAddress from) {
            remote = from;
            address = from.getAddress().getHostAddress();
        }
        lastNanos = shared.clock().nanoTime();
    }

    @Override
    public void onShutdown() {
        ending = true;
        if (context().isRemoved()) {
            // HTTP/2's own goodbye is that of its codec.
            context().channel().close();
        } else if (exchange == null && tunnel == null) {
            context().close();
        }
    }

    ChannelHandlerContext context() {
        return io.mainstay.common.Check.present(context, "a connection without a channel");
    }

    ByteBufAllocator buffers() {
        return context().alloc();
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

    /// Whether the node stops and takes no further requests.
    boolean isEnding() {
        return ending;
    }

    @Override
    public ScheduledFuture<?> later(long afterMs, Runnable what) {
        return context().channel().eventLoop().schedule(what, afterMs, TimeUnit.MILLISECONDS);
    }

    void write(ByteBuf bytes) {
        context().write(bytes, context().voidPromise());
    }

    @Override
    public void flush() {
        context().flush();
    }

    @Override
    public void flushSoon(ServiceConnection connection) {
        if (!reading) {
            connection.flush();
        }
    }

    @Override
    public boolean isWritable() {
        return context().channel().isWritable();
    }

    @Override
    public void reads(boolean more) {
        wanted = more;
        if (!reading) {
            readOn();
        }
    }

    /// Only when nothing is being read: what is, is still among the early.
    private void readOn() {
        boolean now = wanted && early.isEmpty();
        if (context().channel().config().isAutoRead() != now) {
            context().channel().config().setAutoRead(now);
        }
    }

    @Override
    public void channelRead(ChannelHandlerContext from, Object message) {
        lastNanos = shared.clock().nanoTime();
        ByteBuf in = served ? (ByteBuf) message : first.add((ByteBuf) message);
        ServiceConnection to = tunnel;
        if (in == null) {
            return;
        }
        if (deaf) {
            in.release();
        } else if (to != null) {
            to.send(in);
            if (!to.isWritable()) {
                reads(false);
            }
        } else if (!served && StreamClient.begins(in)) {
            StreamClient.takeOver(from, in, shared, loops);
        } else {
            if (!served && secure) {
                certificate = ClientCertificate.shown(from.pipeline());
            }
            served = true;
            early.add(in);
            if (!reading) {
                readEarly();
            }
        }
    }

    /// Reads what has come until a request must be answered first.
    private void readEarly() {
        reading = true;
        while (!early.isEmpty() && !pauses() && !deaf) {
            ByteBuf in = early.peek();
            try {
                reader.read(in);
            } catch (BadMessageException bad) {
                refuse(bad);
            }
            if (!in.isReadable() || deaf) {
                ByteBuf read = early.poll();
                if (read != null) {
                    read.release();
                }
            }
        }
        reading = false;
        if (deaf) {
            drop();
        } else {
            readOn();
        }
    }

    private void drop() {
        first.release();
        early.forEach(ByteBuf::release);
        early.clear();
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext from) {
        ServiceConnection to =
                tunnel != null ? tunnel : exchange == null ? null : exchange.upstream();
        if (to != null) {
            to.flush();
        }
    }

    @Override
    public boolean pauses() {
        return exchange != null && requestDone;
    }

    @Override
    public long head(byte[] bytes, int end) throws BadMessageException {
        RequestHead head = RequestHead.of(bytes, end);
        InetSocketAddress from =
                io.mainstay.common.Check.present(remote, "a client without an address");
        int port =
                context().channel().localAddress() instanceof InetSocketAddress local
                        ? local.getPort()
                        : 0;
        Request request =
                new Request(
                        head.method(),
                        head.path(),
                        head.query(),
                        head.fields(),
                        from,
                        secure,
                        port,
                        shared.clock().wallMs());
        host = request.host();
        LoopParts parts = io.mainstay.common.Check.present(loop, "a connection without a loop");
        request.lot(parts.random().nextDouble());
        requestDone = false;
        unwanted = 0;
        Exchange begun =
                new Exchange(
                        this,
                        new AnswerWriter(this, parts.heads(), head),
                        shared,
                        parts,
                        head,
                        request);
        exchange = begun;
        begun.begin();
        return head.length();
    }

    @Override
    public void body(ByteBuf piece) {
        Exchange present = exchange;
        if (present != null) {
            present.requestBody(piece);
            return;
        }
        unwanted += piece.readableBytes();
        piece.release();
        if (unwanted > MOST_UNWANTED) {
            turnAway();
        }
    }

    @Override
    public void end(Fields trailers) {
        requestDone = true;
        Exchange present = exchange;
        if (present != null) {
            present.requestEnd();
        }
    }

    @Override
    public void ended(boolean keeps) {
        exchange = null;
        wanted = true;
        lastNanos = shared.clock().nanoTime();
        if (!keeps || ending) {
            turnAway();
            return;
        }
        if (!reading) {
            readEarly();
            channelReadComplete(context());
        }
    }

    private void refuse(BadMessageException bad) {
        Exchange present = exchange;
        if (present != null) {
            // Its body is not what its head said: the service must not see an end.
            exchange = null;
            present.clientGone();
        }
        Answer answer =
                GatewayErrors.of(
                        bad.status(), "bad-request", String.valueOf(bad.getMessage()), null);
        LoopParts parts = loop;
        if (parts != null) {
            write(
                    parts.heads()
                            .response(answer.status())
                            .fields(answer.fields(), false)
                            .field("Content-Length", Integer.toString(answer.body().length))
                            .field("Connection", "close")
                            .finish(buffers()));
            write(io.netty.buffer.Unpooled.wrappedBuffer(answer.body()));
        }
        turnAway();
    }

    /// Ends the connection so that the client can read what was written last: what it still sends is taken and forgotten for a moment.
    private void turnAway() {
        deaf = true;
        if (requestDone && early.isEmpty()) {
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
        later(LINGER_MS, () -> context().close());
    }

    @Override
    public void cut() {
        context().close();
    }

    @Override
    public void tunnel(ServiceConnection to) {
        tunnel = to;
        while (!early.isEmpty()) {
            to.send(early.poll());
        }
        to.flush();
        reads(true);
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext from) {
        Exchange present = exchange;
        if (present != null) {
            present.clientWritable(from.channel().isWritable());
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext from) {
        drop();
        Exchange present = exchange;
        exchange = null;
        if (present != null) {
            present.clientGone();
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext from, Throwable cause) {
        from.close();
    }

    /// Called every few seconds: ends what has stopped.
    void look() {
        long quiet = shared.clock().nanoTime() - lastNanos;
        boolean over;
        if (exchange == null) {
            over = quiet > (reader.isWithin() ? HEAD_NANOS : IDLE_NANOS);
        } else {
            over = !requestDone && isReading() && quiet > BODY_NANOS;
        }
        if (over && tunnel == null && !context().isRemoved()) {
            context().close();
        }
    }

    private boolean isReading() {
        return context().channel().config().isAutoRead();
    }
}
