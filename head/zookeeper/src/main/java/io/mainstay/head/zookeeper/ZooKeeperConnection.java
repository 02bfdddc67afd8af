package io.mainstay.head.zookeeper;

import io.mainstay.common.Check;
import io.mainstay.coordination.api.SessionOutcome;
import io.mainstay.coordination.tree.Acl;
import io.mainstay.coordination.watch.WatchEvent;
import io.mainstay.coordination.watch.ZnodeWatcher;
import io.mainstay.head.tcp.TcpConnection;
import io.mainstay.head.tcp.TcpServer;
import io.mainstay.head.zookeeper.wire.ZooKeeperFrameDecoder;
import io.mainstay.head.zookeeper.wire.ZooKeeperFrameDecoder.OversizedRequest;
import io.mainstay.head.zookeeper.wire.ZooKeeperFrameDecoder.FourLetterWord;
import io.mainstay.head.zookeeper.wire.MalformedRecordException;
import io.mainstay.head.zookeeper.wire.OpCode;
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

/// One client: first its handshake, then its requests. On its event loop but for [#onEvent],
/// [#execute] and [#onSessionLost].
///
/// What other threads have for it (events of watches, outcomes of changes) waits in one inbox in
/// the order in which it happened. Before an answer leaves the client is told of all changes up to
/// the tree that the answer shows, and of none after it: its watch begins for it with the answer.
final class ZooKeeperConnection extends ChannelInboundHandlerAdapter
        implements TcpConnection, ZnodeWatcher {

    private static final Logger LOG = LoggerFactory.getLogger(ZooKeeperConnection.class);

    /// Requests without an answer: beyond it nothing is read from the client.
    private static final int MAX_OUTSTANDING_REQUESTS = 1_000;

    /// The same for bytes of changes that wait to begin.
    private static final int MAX_WAITING_BYTES = 64 << 10;

    /// Events and answers that a client does not read; it is cut off beyond that.
    private static final long MAX_UNREAD_BYTES = 16L << 20;

    /// Frames that a client may send behind its handshake, before it has a session.
    private static final int MAX_FRAMES_BEFORE_SESSION = 10_000;

    private final ZooKeeperHead head;
    private final ConnectionInbox inbox = new ConnectionInbox(this::onInboxDrained);

    /// Frames that came and wait: for the session, or until the client has taken the answers before theirs.
    private final ArrayDeque<Object> backlog = new ArrayDeque<>();

    private final ZooKeeperConnectionStats stats = new ZooKeeperConnectionStats();
    private final ReplyOrder order;
    private final long connectedAtMs;
    private volatile @Nullable Channel channel;
    private volatile SessionOutcome.@Nullable Open session;
    private String address = "";

    /// See [TcpServer#writeContext].
    private @Nullable ChannelHandlerContext out;

    private @Nullable ZooKeeperReplyEncoder replies;
    private @Nullable ZooKeeperAuthentication authentication;
    private @Nullable ZooKeeperRequestHandler requestHandler;
    private @Nullable SessionHandshake handshake;
    private boolean closing;
    private boolean processing;
    private boolean readOnly;

    /// Size of the largest frame written since the channel was last writable. It does not count
    /// against [#MAX_UNREAD_BYTES]: one listing may exceed that although its client reads.
    private int largestUnreadBytes;

    /// Of the last answer. Clients tell it to the next node, so it never goes back.
    private long lastSentZxid;

    ZooKeeperConnection(ZooKeeperHead head) {
        this.head = head;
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
        pipeline.addLast(new ZooKeeperFrameDecoder(head.coordination().limits().requestBytes()), this);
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
        authentication = new ZooKeeperAuthentication(this, head, address);
        if (!head.connections().register(this, address)) {
            LOG.warn("Rejected {}: too many connections from its address (zookeeper.max-connections-per-address)", this);
            close();
        }
    }

    /// From here on the client changes nothing.
    void setReadOnly() {
        readOnly = true;
    }

    boolean isReadOnly() {
        return readOnly;
    }

    /// The client will get nothing else for now. Any thread.
    void onReadOnlyModeEntered() {
        execute(
                () -> {
                    SessionHandshake current = handshake;
                    if (current != null) {
                        current.onReadOnlyMode();
                    }
                });
    }

    /// The client can have more than that from here on. Any thread.
    void onReadOnlyModeLeft() {
        execute(
                () -> {
                    if (readOnly) {
                        close();
                    }
                });
    }

    /// Whether the client is still there.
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

    ReplyOrder order() {
        return order;
    }

    SessionOutcome.Open session() {
        return Check.present(session, "The connection has no session yet");
    }

    /// 0: it has none. Any thread.
    long sessionId() {
        SessionOutcome.Open open = session;
        return open == null ? 0 : open.session();
    }

    /// 0: it has no session. Any thread.
    int sessionTimeoutMs() {
        SessionOutcome.Open open = session;
        return open == null ? 0 : open.timeoutMs();
    }

    ZooKeeperConnectionStats stats() {
        return stats;
    }

    /// Unix time.
    long connectedAtMs() {
        return connectedAtMs;
    }

    /// Address and port of the client, as `/127.0.0.1:50123`. Any thread.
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
        backlog.add(message);
        processBacklog();
        if (session == null && backlog.size() > MAX_FRAMES_BEFORE_SESSION) {
            close();
        } else if (order.waitingBytes() > MAX_WAITING_BYTES) {
            // Not only when all is read that has come.
            updateAutoRead();
        }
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
        switch (message) {
            case ByteBuf frame -> handleFrame(frame);
            case FourLetterWord command -> handleFourLetterCommand(command.word());
            case OversizedRequest large -> requestHandler().rejectTooLarge(large);
            default -> ReferenceCountUtil.release(message);
        }
    }

    private void handleFourLetterCommand(String command) {
        byte[] response =
                head.fourLetterCommands().execute(command, head.authenticator().isRequired()).getBytes(StandardCharsets.UTF_8);
        channel()
                .writeAndFlush(Unpooled.wrappedBuffer(response))
                .addListener(ChannelFutureListener.CLOSE);
    }

    private void handleFrame(ByteBuf frame) {
        try {
            if (session != null) {
                requestHandler().handle(frame);
            } else {
                stats.received(OpCode.CREATE_SESSION, 0);
                handshake = new SessionHandshake(this, head, ZooKeeperConnectRequest.decode(frame));
                handshake.start();
            }
        } catch (MalformedRecordException | IndexOutOfBoundsException malformed) {
            LOG.info("Disconnecting {}: malformed request: {}", this, malformed.getMessage());
            close();
        } finally {
            frame.release();
        }
    }

    private ZooKeeperRequestHandler requestHandler() {
        ZooKeeperRequestHandler present = requestHandler;
        if (present == null) {
            present = new ZooKeeperRequestHandler(this, head.coordination());
            requestHandler = present;
        }
        return present;
    }

    /// The client has its session.
    ///
    /// @param response to its handshake
    void onSessionEstablished(SessionOutcome.Open open, ByteBuf response) {
        session = open;
        lastSentZxid = open.zxid();
        if (!channel().isActive()) {
            response.release();
            return;
        }
        head.connections().bindSession(open.session(), this);
        write(response);
        processBacklog();
    }

    /// Runs `task` on the event loop, after what was called before. Any thread.
    void execute(Runnable task) {
        inbox.add(0, task);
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

    /// Clients read again when they hear of a change, and it may be the last one for long: they must find it.
    private void sendEvent(WatchEvent event) {
        head.coordination().watches().markNotified(event.zxid());
        if (event.acl().allows(Acl.READ, authentication().identities())) {
            write(WatchEventEncoder.encode(event, replies()));
        }
    }

    /// Sends an answer, after what happened before it.
    void send(ByteBuf response, long latencyNanos) {
        long zxid = ZooKeeperReplyEncoder.zxid(response);
        if (zxid == ZooKeeperReplyEncoder.ZXID_AT_SEND_TIME) {
            // A change whose answer is still to come may be older than the tree is.
            zxid = order.size() == 0 ? head.coordination().tree().zxid() : lastSentZxid;
            ZooKeeperReplyEncoder.setZxid(response, zxid);
        }
        lastSentZxid = zxid;
        inbox.drainUpTo(zxid);
        stats.recordResponse(zxid, TimeUnit.NANOSECONDS.toMillis(latencyNanos), head.clock().wallMs());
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
        // A channel that is closed has no room either.
        if (open.isActive()) {
            LOG.warn("Disconnecting {}: it is not reading its responses and watch events", this);
            close();
        }
    }

    /// Sends the last answer and closes when it has left.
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

    /// Reads on, or not while the client has too much without an answer or does not take it.
    private void updateAutoRead() {
        Channel open = channel();
        stats.outstanding(order.size());
        boolean shouldRead =
                order.size() < MAX_OUTSTANDING_REQUESTS
                        && order.waitingBytes() <= MAX_WAITING_BYTES
                        && open.isWritable();
        if (open.config().isAutoRead() != shouldRead) {
            open.config().setAutoRead(shouldRead);
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        head.coordination().watches().remove(this);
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

    /// The client ends its session: it gets an answer to that before its connection ends.
    void markClosing() {
        closing = true;
    }

    /// The session is over or elsewhere. Any thread.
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
