package io.mainstay.kernel.peer;

import io.mainstay.kernel.group.transport.MessageVersions;
import io.mainstay.platform.Threads;
import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.ConnectTimeoutException;
import io.netty.channel.EventLoop;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.WriteBufferWaterMark;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import java.util.function.Supplier;

import javax.net.ssl.SSLException;

/// The connection of one lane (class of traffic) on which this node sends requests to one peer. It
/// reconnects whenever it closes. [#send] is thread-safe; everything else is confined to the event
/// loop.
final class OutboundPeerConnection {

    private static final Logger LOG = LoggerFactory.getLogger(OutboundPeerConnection.class);

    /// A new peer may need this long to start, to get its certificate or to learn of this node.
    private static final Duration STARTUP_GRACE = Duration.ofMinutes(1);

    /// The delay after a stable connection has closed. A refusal starts a failover, and a process that
    /// exits has closed its listener by then.
    private static final long FIRST_RECONNECT_MS = 5;

    private final PeerLane lane;
    private final int node;
    private final Supplier<String> name;
    private final InetSocketAddress address;
    private final IntFunction<PeerHello> hello;
    private final EventLoop loop;
    private final Supplier<@Nullable PeerTls> tlsSupplier;
    private final Threads threads;
    private final HostResolver resolver;
    private final PeerLimits limits;
    private final LaneHandler laneHandler;

    /// Set once the peer's hello has been accepted.
    private volatile @Nullable Established established;

    private volatile boolean closed;
    private volatile boolean rejected;

    /// Whether the peer's host refused the last attempt, so that its process is down.
    private volatile boolean refused;

    private volatile long disconnectedAtNanos;
    private @Nullable Channel connecting;
    private long backoffMs;
    private boolean failureLogged;
    private int attempts;

    /// For an [extra lane][PeerLane#isExtra], the connection that shows whether the peer is reachable.
    private @Nullable OutboundPeerConnection primary;

    private final List<OutboundPeerConnection> extraLanes = new ArrayList<>();

    /// Whether this lane makes no attempts until `primary` has connected again.
    private boolean suspended;

    /// Whether failures are expected, because the peer has never been connected and the grace
    /// period has not elapsed.
    private boolean starting = true;

    /// @param reads the raft message versions that the peer reads
    private record Established(
            Channel channel, MessageVersions reads, int linkVersion, LinkWatchdog watchdog) {}

    /// @param hello creates the hello that this node sends to the peer
    /// @param address a host name in it is resolved again before each attempt
    OutboundPeerConnection(
            PeerLane lane,
            int node,
            Supplier<String> name,
            InetSocketAddress address,
            IntFunction<PeerHello> hello,
            EventLoop loop,
            Supplier<@Nullable PeerTls> tlsSupplier,
            Threads threads,
            HostResolver resolver,
            PeerLimits limits,
            LaneHandler laneHandler) {
        this.lane = lane;
        this.node = node;
        this.name = name;
        this.address = address;
        this.hello = hello;
        this.loop = loop;
        this.tlsSupplier = tlsSupplier;
        this.threads = threads;
        this.resolver = resolver;
        this.limits = limits;
        this.laneHandler = laneHandler;
        this.backoffMs = limits.initialBackoff().toMillis();
        this.disconnectedAtNanos = loop.ticker().nanoTime();
    }

    /// See [TcpPeerLink#silentMs].
    long silentMs() {
        if (established != null) {
            return 0;
        }
        return refused
                ? Long.MAX_VALUE
                : Math.max(
                        1,
                        TimeUnit.NANOSECONDS.toMillis(
                                loop.ticker().nanoTime() - disconnectedAtNanos));
    }

    InetSocketAddress address() {
        return address;
    }

    /// Returns the raft message versions that the peer reads, or null while it is disconnected.
    /// Callable on any thread.
    @Nullable MessageVersions reads() {
        Established current = established;
        return current == null ? null : current.reads;
    }

    /// Whether the peer is up and rejected this node's last connection attempt. Callable on any
    /// thread.
    boolean isRejected() {
        return rejected;
    }

    /// Sends a frame. Drops it and returns false if the peer is disconnected or the send queue is
    /// full.
    boolean send(ByteBuf frame) {
        Established current = established;
        if (current == null || !current.channel.isWritable()) {
            frame.release();
            return false;
        }
        current.watchdog.onRequest();
        current.channel.writeAndFlush(frame, current.channel.voidPromise());
        return true;
    }

    /// Lets a lane connect only while this connection is established. Call before
    /// either has started.
    void addExtraLane(OutboundPeerConnection extra) {
        extra.primary = this;
        extraLanes.add(extra);
    }

    /// Whether the peer is connected and runs an earlier release. Callable on any thread.
    boolean isToOlderPeer() {
        Established current = established;
        return current != null && current.linkVersion < PeerHello.MAX_VERSION;
    }

    private void resume() {
        if (suspended) {
            connect();
        }
    }

    /// Starts connecting. Callable on any thread.
    void start() {
        loop.execute(this::connect);
        loop.schedule(this::endStartupGrace, STARTUP_GRACE.toMillis(), TimeUnit.MILLISECONDS);
    }

    private void endStartupGrace() {
        if (starting) {
            starting = false;
            failureLogged = false;
        }
    }

    private void connect() {
        suspended = primary != null && primary.reads() == null;
        if (closed || suspended) {
            return;
        }
        if (!address.isUnresolved()) {
            connectTo(address.getAddress());
            return;
        }
        // DNS may be slow, and all peers share the event loop.
        threads.start("mainstay-dns", this::resolve);
    }

    private void resolve() {
        try {
            InetAddress[] found = resolver.resolve(address.getHostString());
            loop.execute(() -> connectTo(found[Math.floorMod(attempts++, found.length)]));
        } catch (IOException e) {
            loop.execute(() -> onConnectFailed(e));
        } catch (RejectedExecutionException shutDown) {
            LOG.debug("Link was closed while resolving {}", address);
        }
    }

    private void connectTo(InetAddress host) {
        if (closed) {
            return;
        }
        Bootstrap bootstrap =
                PeerTransport.clientBootstrap(limits.idleTimeout())
                        .group(loop)
                        .option(ChannelOption.TCP_NODELAY, true)
                        .option(
                                ChannelOption.CONNECT_TIMEOUT_MILLIS,
                                (int) limits.maxBackoff().toMillis())
                        .option(
                                ChannelOption.WRITE_BUFFER_WATER_MARK,
                                new WriteBufferWaterMark(
                                        limits.queueBytes() / 2, limits.queueBytes()))
                        .handler(
                                new ChannelInitializer<Channel>() {
                                    @Override
                                    protected void initChannel(Channel channel) {
                                        channel.pipeline().addLast(newWatchdog());
                                        PeerTls tls = tlsSupplier.get();
                                        if (tls != null) {
                                            channel.pipeline()
                                                    .addLast(tls.clientHandler(channel, limits));
                                        }
                                        PeerFraming.install(channel.pipeline());
                                        channel.pipeline().addLast(new ConnectionHandler());
                                    }
                                });
        ChannelFuture attempt = bootstrap.connect(host, address.getPort());
        connecting = attempt.channel();
        attempt.addListener(
                done -> {
                    if (!done.isSuccess()) {
                        onConnectFailed(done.cause());
                    }
                });
    }

    /// The lane for calls shows whether the peer is reachable, so it is always watched closely.
    private LinkWatchdog newWatchdog() {
        return new LinkWatchdog(
                limits,
                lane.equals(PeerLane.CALLS),
                () ->
                        LOG.info(
                                "Closing the connection to {}: no response within the timeout",
                                name.get()));
    }

    private void onConnectFailed(Throwable reason) {
        rejected = false;
        // The kernel's own timeout is a ConnectException too.
        refused =
                reason instanceof ConnectException
                        && String.valueOf(reason.getMessage()).contains("refused");
        if (!closed) {
            logFailureOnce("Cannot connect to %s at %s: %s", reason.getMessage());
            if (reason instanceof ConnectException
                    && !(reason instanceof ConnectTimeoutException)) {
                laneHandler.onConnectionRefused(node);
            }
        }
        scheduleReconnect();
    }

    /// Logs once until a connection has been stable again, and only for one lane, since all lanes
    /// use the same address.
    private void logFailureOnce(String format, @Nullable String reason) {
        if (!failureLogged) {
            failureLogged = true;
            String hostAndPort = address.getHostString() + ":" + address.getPort();
            Level level = starting ? Level.INFO : Level.WARN;
            LOG.atLevel(lane.equals(PeerLane.RAFT) ? level : Level.DEBUG)
                    .log(format.formatted(name.get(), hostAndPort, reason));
        }
    }

    private void onEstablished(Channel channel, PeerHello response) {
        if (closed) {
            channel.close();
            return;
        }
        LinkWatchdog watchdog = channel.pipeline().get(LinkWatchdog.class);
        watchdog.onEstablished();
        refused = false;
        established = new Established(channel, response.reads(), response.newest(), watchdog);
        extraLanes.forEach(extra -> extra.loop.execute(extra::resume));
        endStartupGrace();
        LOG.debug("Connected to {} on lane {}", name.get(), lane);
        // Reset the backoff only later, so that a peer that closes new connections at once is not
        // retried at full speed.
        loop.schedule(
                () -> resetBackoffIfStable(channel),
                limits.maxBackoff().toMillis(),
                TimeUnit.MILLISECONDS);
    }

    private void resetBackoffIfStable(Channel channel) {
        Established current = established;
        if (current != null && current.channel == channel) {
            backoffMs = FIRST_RECONNECT_MS;
            failureLogged = false;
        }
    }

    private void onClosed() {
        boolean wasEstablished = established != null;
        if (wasEstablished) {
            disconnectedAtNanos = loop.ticker().nanoTime();
        }
        established = null;
        if (wasEstablished) {
            laneHandler.onDisconnected(node);
        }
        scheduleReconnect();
    }

    private void scheduleReconnect() {
        if (!closed) {
            loop.schedule(this::connect, backoffMs, TimeUnit.MILLISECONDS);
            backoffMs =
                    Math.clamp(
                            2 * backoffMs,
                            limits.initialBackoff().toMillis(),
                            limits.maxBackoff().toMillis());
        }
    }

    /// Closes the connection and stops reconnecting. Callable on any thread.
    void close() {
        closed = true;
        loop.execute(
                () -> {
                    if (connecting != null) {
                        connecting.close();
                    }
                });
    }

    private final class ConnectionHandler extends SimpleChannelInboundHandler<ByteBuf> {

        @Override
        public void channelActive(ChannelHandlerContext context) {
            context.writeAndFlush(hello.apply(node).encode());
        }

        @Override
        protected void channelRead0(ChannelHandlerContext context, ByteBuf frame) {
            if (established != null) {
                if (frame.isReadable()) {
                    laneHandler.onResponse(node, PeerFraming.copy(frame));
                }
                return;
            }
            String rejection = PeerHello.decodeRejection(frame);
            rejected = rejection != null;
            PeerHello response = rejection == null ? PeerHello.decode(frame) : null;
            String problem =
                    response == null ? rejection : validateHello(response, context.channel());
            if (response != null && problem == null) {
                PeerFraming.raiseFrameLimit(context.pipeline(), limits.frameBytes());
                onEstablished(context.channel(), response);
                return;
            }
            logFailureOnce(
                    "Handshake with %s at %s failed: %s",
                    problem == null ? "the remote side is not a Mainstay node" : problem);
            context.close();
        }

        private @Nullable String validateHello(PeerHello response, Channel channel) {
            if (response.from() != node || !response.isCompatible()) {
                return "the remote side is node %d and supports link versions %d to %d"
                        .formatted(response.from(), response.oldest(), response.newest());
            }
            return PeerTls.verifyPeer(channel, hello.apply(node).cluster(), node);
        }

        @Override
        public void channelInactive(ChannelHandlerContext context) {
            onClosed();
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            if (cause.getCause() instanceof SSLException rejection) {
                // One side does not accept the other's certificate, usually because it has expired.
                logFailureOnce("TLS handshake with %s at %s failed: %s", rejection.getMessage());
            } else {
                LOG.info("Connection to {} closed: {}", name.get(), cause.toString());
            }
            context.close();
        }
    }
}
