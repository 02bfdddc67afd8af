package io.mainstay.head.zookeeper;

import io.mainstay.common.Check;
import io.mainstay.coordination.api.SessionOutcome;
import io.mainstay.coordination.tree.Acl;
import io.mainstay.coordination.watch.WatchEvent;
import io.mainstay.coordination.watch.ZnodeWatcher;
import io.mainstay.head.base.traffic.ClientIdentity;
import io.mainstay.head.base.traffic.ClientTraffic;
import io.mainstay.head.tcp.TcpConnection;
import io.mainstay.head.tcp.TcpServer;
import io.mainstay.head.zookeeper.wire.MalformedRecordException;
import io.mainstay.head.zookeeper.wire.OpCode;
import io.mainstay.head.zookeeper.wire.ZooKeeperFrameDecoder;
import io.mainstay.head.zookeeper.wire.ZooKeeperFrameDecoder.FourLetterWord;
import io.mainstay.head.zookeeper.wire.ZooKeeperFrameDecoder.OversizedRequest;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelPipeline;
import io.netty.handler.codec.DecoderException;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import io.netty.util.ReferenceCountUtil;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.concurrent.TimeUnit;

/// One ZooKeeper client connection: handles the handshake, then the requests. Confined to its event
/// loop, except for [#onEvent], [#execute] and [#onSessionLost].
///
/// Watch events and write results from other threads are queued in order in one inbox. Before a
/// response is sent, the client receives the events of all changes up to the response's zxid, and
/// none of later changes. The client registers a watch only when it receives the response.
final class ZooKeeperConnection extends ChannelInboundHandlerAdapter
        implements TcpConnection, ZnodeWatcher {

    private static final Logger LOG = LoggerFactory.getLogger(ZooKeeperConnection.class);

    /// Reading from the socket pauses at this many outstanding requests.
    private static final int MAX_OUTSTANDING_REQUESTS = 1_000;

    /// Reading also pauses above this many bytes of writes that have not started.
    private static final int MAX_WAITING_BYTES = 64 << 10;

    /// Max size of events and responses that the client has not read. Above it, the client is
    /// disconnected.
    private static final long MAX_UNREAD_BYTES = 16L << 20;

    /// Max frames that a client may send after its connect request, before it has a session.
    private static final int MAX_FRAMES_BEFORE_SESSION = 10_000;

    /// Reading pauses above this many bytes of such frames.
    private static final int MAX_BYTES_BEFORE_SESSION = 256 << 10;

    private final ZooKeeperHead head;
    private final ZooKeeperFrameDecoder decoder;
    private final ConnectionInbox inbox = new ConnectionInbox(this::onInboxDrained);

    /// Received frames that wait for the session, or for the client to read earlier responses.
    private final ArrayDeque<Object> backlog = new ArrayDeque<>();

    private final ZooKeeperConnectionStats stats = new ZooKeeperConnectionStats();
    private final ReplyOrder order;
    private final NamespaceBinding binding;
    private final long connectedAtMs;
    private volatile @Nullable Channel channel;
    private volatile SessionOutcome.@Nullable Open session;
    private String address = "";
    private ClientTraffic traffic = ClientTraffic.UNTRACKED;

    /// See [TcpServer#writeContext].
    private @Nullable ChannelHandlerContext out;

    private @Nullable ZooKeeperReplyEncoder replies;
    private @Nullable ZooKeeperAuthentication authentication;
    private @Nullable ZooKeeperRequestHandler requestHandler;
    private @Nullable SessionHandshake handshake;
    private boolean closing;
    private boolean processing;
    private boolean readOnly;
    private long bytesBeforeSession;

    /// Size of the largest frame written since the channel was last writable. It does not count
    /// against [#MAX_UNREAD_BYTES]: one listing may exceed that although its client reads.
    private int largestUnreadBytes;

    /// The zxid of the last response. The client sends it to the next node on reconnect, so it must
    /// never decrease.
    private long lastSentZxid;

    ZooKeeperConnection(ZooKeeperHead head) {
        this.head = head;
        this.binding = new NamespaceBinding(this, head.coordination());
        this.decoder = new ZooKeeperFrameDecoder(head.coordination().limits().requestBytes());
        this.order =
                new ReplyOrder(
                        head.clock(),
                        () -> channel().isWritable(),
                        bytes -> requestHandler().mayWrite(bytes),
                        this::send);
        this.connectedAtMs = head.clock().wallMs();
    }

    @Override
    public void addHandlers(ChannelPipeline pipeline) {
        traffic = TcpServer.trafficOf(pipeline.channel());
        pipeline.addLast(decoder, this);
    }

    @Override
    public boolean isAuthenticated() {
        return !head.authenticator().isRequired()
                || (authentication != null && authentication.authorizer().isLoggedIn());
    }

    @Override
    public long incompleteInputBytes() {
        return decoder.bufferedBytes();
    }

    @Override
    public void onShutdown() {
        close();
    }

    @Override
    public void channelActive(ChannelHandlerContext context) {
        initialize(context);
        context.fireChannelActive();
    }

    private void initialize(ChannelHandlerContext context) {
        if (channel != null) {
            return;
        }
        Channel opened = context.channel();
        channel = opened;
        out = TcpServer.writeContext(context);
        inbox.bind(opened.eventLoop());
        head.coordination().batchWritesPerIteration(opened.eventLoop());
        replies = new ZooKeeperReplyEncoder(opened.alloc());
        address =
                opened.remoteAddress() instanceof InetSocketAddress remote
                        ? remote.getAddress().getHostAddress()
                        : "127.0.0.1";
        authentication = new ZooKeeperAuthentication(this, head, address, opened.remoteAddress());
        if (!head.connections().register(this, address)) {
            LOG.warn(
                    "Rejected {}: too many connections from its address (zookeeper.max-connections-per-address)",
                    this);
            close();
        }
    }

    /// Rejects the client's writes from now on.
    void setReadOnly() {
        readOnly = true;
    }

    boolean isReadOnly() {
        return readOnly;
    }

    /// Called when the node enters read-only mode. Callable from any thread.
    void onReadOnlyModeEntered() {
        execute(
                () -> {
                    SessionHandshake current = handshake;
                    if (current != null) {
                        current.onReadOnlyMode();
                    }
                });
    }

    /// Disconnects a read-only client, so that it can get a writable session. Callable from any
    /// thread.
    void onReadOnlyModeLeft() {
        execute(
                () -> {
                    if (readOnly) {
                        close();
                    }
                });
    }

    /// Returns whether the client is still connected.
    boolean isOpen() {
        return channel().isActive();
    }

    private Channel channel() {
        return Check.present(channel, "The connection has no channel yet");
    }

    private ChannelHandlerContext out() {
        return Check.present(out, "The connection has no channel yet");
    }

    ZooKeeperReplyEncoder replies() {
        return Check.present(replies, "The connection has no channel yet");
    }

    ZooKeeperAuthentication authentication() {
        return Check.present(authentication, "The connection has no channel yet");
    }

    NamespaceBinding binding() {
        return binding;
    }

    ReplyOrder order() {
        return order;
    }

    SessionOutcome.Open session() {
        return Check.present(session, "The connection has no session yet");
    }

    /// Returns the session id, or 0 without a session. Callable from any thread.
    long sessionId() {
        SessionOutcome.Open open = session;
        return open == null ? 0 : open.session();
    }

    /// Returns the session timeout, or 0 without a session. Callable from any thread.
    int sessionTimeoutMs() {
        SessionOutcome.Open open = session;
        return open == null ? 0 : open.timeoutMs();
    }

    ZooKeeperConnectionStats stats() {
        return stats;
    }

    /// Returns the Unix time at which the client connected.
    long connectedAtMs() {
        return connectedAtMs;
    }

    /// Returns the client's address and port, such as `/127.0.0.1:50123`. Callable from any thread.
    String remoteAddress() {
        Channel open = channel;
        return open == null ? "" : String.valueOf(open.remoteAddress());
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        if (event instanceof SslHandshakeCompletionEvent done && done.isSuccess()) {
            initialize(context);
            SslHandler tls = context.pipeline().get(SslHandler.class);
            if (tls != null) {
                authentication().onTlsHandshake(tls.engine().getSession());
            }
        }
        context.fireUserEventTriggered(event);
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        initialize(context);
        if (session == null && message instanceof ByteBuf frame) {
            bytesBeforeSession += frame.readableBytes();
        }
        backlog.add(message);
        processBacklog();
        if (session == null && backlog.size() > MAX_FRAMES_BEFORE_SESSION) {
            close();
        } else if (hasTooMuchInput()) {
            // Pause reading now, without waiting for channelReadComplete.
            updateAutoRead();
        }
    }

    private boolean hasTooMuchInput() {
        return order.waitingBytes() > MAX_WAITING_BYTES
                || bytesBeforeSession > MAX_BYTES_BEFORE_SESSION;
    }

    private void processBacklog() {
        if (processing) {
            return;
        }
        processing = true;
        try {
            while (!backlog.isEmpty()
                    && (session != null || handshake == null)
                    && channel().isWritable()) {
                process(backlog.remove());
            }
        } finally {
            processing = false;
        }
    }

    private void process(Object message) {
        traffic.onRequest();
        switch (message) {
            case ByteBuf frame -> handleFrame(frame);
            case FourLetterWord command -> handleFourLetterCommand(command.word());
            case OversizedRequest large -> requestHandler().rejectTooLarge(large);
            default -> ReferenceCountUtil.release(message);
        }
    }

    private void handleFourLetterCommand(String command) {
        byte[] response =
                head.fourLetterCommands()
                        .execute(command, head.authenticator().isRequired())
                        .getBytes(StandardCharsets.UTF_8);
        channel()
                .writeAndFlush(Unpooled.wrappedBuffer(response))
                .addListener(ChannelFutureListener.CLOSE);
    }

    private void handleFrame(ByteBuf frame) {
        stats.recordReceivedBytes(Integer.BYTES + frame.readableBytes());
        try {
            if (session != null) {
                requestHandler().handle(frame);
            } else {
                stats.received(OpCode.CREATE_SESSION, 0);
                ZooKeeperConnectRequest request = ZooKeeperConnectRequest.decode(frame);
                binding.onConnectRequest(request);
                handshake = new SessionHandshake(this, head, request);
                handshake.start();
            }
        } catch (MalformedRecordException | IndexOutOfBoundsException malformed) {
            LOG.info("Disconnecting {}: malformed request: {}", this, malformed.getMessage());
            traffic.onError();
            close();
        } finally {
            frame.release();
        }
    }

    private ZooKeeperRequestHandler requestHandler() {
        ZooKeeperRequestHandler present = requestHandler;
        if (present == null) {
            present =
                    new ZooKeeperRequestHandler(
                            this, head.coordination(), head.connections().subtreeTraffic());
            requestHandler = present;
        }
        return present;
    }

    /// Completes the handshake.
    ///
    /// @param response the connect response
    void onSessionEstablished(SessionOutcome.Open open, ByteBuf response) {
        session = open;
        bytesBeforeSession = 0;
        lastSentZxid = open.zxid();
        if (!channel().isActive()) {
            response.release();
            return;
        }
        head.connections().bindSession(open.session(), this);
        identify("");
        write(response);
        processBacklog();
        updateAutoRead();
    }

    /// Updates the connection's entry in the list of connections.
    ///
    /// @param namespace empty until the session is bound to one
    void identify(String namespace) {
        String user = namespace.isEmpty() ? "" : authentication().authorizer().userName();
        traffic.identify(
                new ClientIdentity(user, namespace, "", "", "0x" + Long.toHexString(sessionId())));
    }

    /// Runs `task` on the event loop, after the tasks queued earlier. Callable from any thread.
    void execute(Runnable task) {
        inbox.add(0, task);
    }

    boolean inEventLoop() {
        return channel().eventLoop().inEventLoop();
    }

    private void onInboxDrained() {
        order.advance();
        updateAutoRead();
        out().flush();
    }

    @Override
    public long owner() {
        return sessionId();
    }

    @Override
    public void onEvent(WatchEvent event) {
        inbox.add(event.zxid(), () -> sendEvent(event));
    }

    /// Sends a watch event. Clients read again after an event, and no further event may come for a
    /// long time, so that read must see the change.
    private void sendEvent(WatchEvent event) {
        binding.coordination().watches().markNotified(event.zxid());
        if (!binding.canRead()) {
            // Its user was deleted or demoted. A client must not believe that it still watches.
            onSessionLost();
        } else if (event.acl().allows(Acl.READ, authentication().identities())) {
            stats.recordEvent(event.kind());
            write(WatchEventEncoder.encode(event, replies()));
        }
    }

    /// Sends a response, preceded by the events of earlier changes.
    void send(ByteBuf response, long latencyNanos) {
        send(response, latencyNanos, false);
    }

    private void send(ByteBuf response, long latencyNanos, boolean isWrite) {
        long zxid = ZooKeeperReplyEncoder.zxid(response);
        if (zxid == ZooKeeperReplyEncoder.ZXID_AT_SEND_TIME) {
            // A write whose response is still pending may have a lower zxid than the tree.
            zxid = order.size() == 0 ? binding.coordination().tree().zxid() : lastSentZxid;
            ZooKeeperReplyEncoder.setZxid(response, zxid);
        }
        lastSentZxid = zxid;
        if (ZooKeeperReplyEncoder.isFailure(response)) {
            traffic.onError();
        }
        inbox.drainUpTo(zxid);
        stats.recordResponseSize(response.readableBytes() - Integer.BYTES);
        stats.recordResponse(
                zxid, TimeUnit.NANOSECONDS.toMillis(latencyNanos), head.clock().wallMs(), isWrite);
        write(response);
    }

    private void write(ByteBuf frame) {
        Channel open = channel();
        stats.recordSent();
        if (open.isWritable()) {
            largestUnreadBytes = 0;
        }
        if (open.bytesBeforeWritable() <= MAX_UNREAD_BYTES + largestUnreadBytes) {
            largestUnreadBytes = Math.max(largestUnreadBytes, frame.readableBytes());
            out().write(frame, open.voidPromise());
            return;
        }
        frame.release();
        // A closed channel is also unwritable, and needs no warning.
        if (open.isActive()) {
            LOG.warn("Disconnecting {}: it is not reading its responses and watch events", this);
            close();
        }
    }

    /// Sends a final response and closes the connection after it is written.
    void sendAndClose(ByteBuf response) {
        closing = true;
        channel().writeAndFlush(response).addListener(ChannelFutureListener.CLOSE);
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext context) {
        updateAutoRead();
        out().flush();
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext context) {
        if (order.size() > 0 || !backlog.isEmpty()) {
            order.advance();
            processBacklog();
            context.flush();
        }
        updateAutoRead();
        context.fireChannelWritabilityChanged();
    }

    /// Pauses reading while the client has too many outstanding requests or does not read its
    /// responses, and resumes it otherwise.
    private void updateAutoRead() {
        Channel open = channel();
        stats.outstanding(order.size());
        boolean shouldRead =
                order.size() < MAX_OUTSTANDING_REQUESTS && !hasTooMuchInput() && open.isWritable();
        if (open.config().isAutoRead() != shouldRead) {
            open.config().setAutoRead(shouldRead);
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        binding.coordination().watches().remove(this);
        head.connections().unregister(this, address);
        SessionOutcome.Open established = session;
        if (established != null) {
            head.connections().unbindSession(established.session(), this);
        }
        order.discardAll();
        backlog.forEach(ReferenceCountUtil::release);
        backlog.clear();
        context.fireChannelInactive();
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        if (cause instanceof IOException) {
            LOG.debug("Lost the connection to {}", this, cause);
        } else if (cause instanceof DecoderException) {
            LOG.info("Disconnecting {}: {}", this, cause.getMessage());
        } else {
            LOG.warn("Disconnecting {} after an unexpected error", this, cause);
        }
        context.close();
    }

    /// Marks the session as being closed by its client, so that the connection stays open until the
    /// response is sent.
    void markClosing() {
        closing = true;
    }

    /// Closes the connection because its session has ended or moved. Callable from any thread.
    void onSessionLost() {
        execute(
                () -> {
                    if (!closing) {
                        close();
                    }
                });
    }

    void close() {
        closing = true;
        channel().close();
    }

    @Override
    public String toString() {
        return (channel == null ? "a client" : "client " + remoteAddress())
                + (sessionId() == 0 ? "" : " with session 0x" + Long.toHexString(sessionId()));
    }
}
