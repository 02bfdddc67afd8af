package io.mainstay.head.amqp;

import io.mainstay.common.Check;
import io.mainstay.common.memory.MemoryPool;
import io.mainstay.head.amqp.wire.AmqpException;
import io.mainstay.head.amqp.wire.AmqpFrameDecoder;
import io.mainstay.head.amqp.wire.AmqpFrameWriter;
import io.mainstay.head.amqp.wire.AmqpMethod;
import io.mainstay.head.amqp.wire.FrameType;
import io.mainstay.head.amqp.wire.MethodDecoder;
import io.mainstay.head.amqp.wire.MethodId;
import io.mainstay.head.amqp.wire.MethodWriter;
import io.mainstay.head.amqp.wire.ReplyCode;
import io.mainstay.head.base.traffic.ClientTraffic;
import io.mainstay.head.tcp.TcpConnection;
import io.mainstay.head.tcp.TcpServer;
import io.mainstay.messaging.client.SingleWriterCounter;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelPipeline;
import io.netty.handler.codec.DecoderException;
import io.netty.handler.ssl.NotSslRecordException;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;

/// An AMQP connection: tracks its phase and dispatches frames to channels. Confined to the event
/// loop, except for [#runOnEventLoop].
///
/// ```
/// HANDSHAKE ── open-ok ──► RUNNING ── client closes ──► ENDING ── all completed ─► CLOSED
///     │                       │
///     └─────── an error ──────┴──► CLOSING ── close-ok, or 10 s ──► CLOSED
/// ```
/// Frames that are read together are processed in one *iteration*. At its end, publishes are
/// submitted as one batch and confirms are sent as one batch.
final class AmqpConnection extends ChannelInboundHandlerAdapter
        implements TcpConnection,
                AmqpFrameDecoder.Listener,
                AmqpHeartbeatMonitor.MonitoredConnection {

    private static final Logger LOG = LoggerFactory.getLogger(AmqpConnection.class);

    private enum Phase {
        HANDSHAKE,
        RUNNING,
        ENDING,
        CLOSING,
        CLOSED
    }

    private final AmqpSharedState shared;
    private final boolean tls;
    private final AmqpFrameDecoder decoder =
            new AmqpFrameDecoder(this, AmqpLimits.INITIAL_FRAME_MAX);
    private final SingleWriterCounter bytesIn = new SingleWriterCounter();
    private final SingleWriterCounter bytesOut = new SingleWriterCounter();
    private Phase phase = Phase.HANDSHAKE;
    private ClientTraffic traffic = ClientTraffic.UNTRACKED;
    private @Nullable Transport transport;
    private @Nullable AmqpHandshake handshake;

    /// Enforces the handshake timeout. Cancelled after the handshake, because it holds a reference
    /// to the connection.
    private @Nullable Future<?> handshakeTimer;

    /// Closes the socket if the client does not complete the close handshake in time.
    private @Nullable Future<?> closeTimer;

    private @Nullable AmqpOpenConnection running;
    private @Nullable AmqpHeartbeatMonitor heartbeats;
    private boolean reading;
    private boolean iterationScheduled;
    private boolean delayedIterationScheduled;

    /// The Netty context and the writers, available as soon as the socket exists.
    record Transport(ChannelHandlerContext context, AmqpFrameWriter frames, MethodWriter out) {}

    AmqpConnection(AmqpSharedState shared, boolean tls) {
        this.shared = shared;
        this.tls = tls;
    }

    @Override
    public void addHandlers(ChannelPipeline pipeline) {
        traffic = TcpServer.trafficOf(pipeline.channel());
        pipeline.addLast(decoder, this);
    }

    @Override
    public boolean isAuthenticated() {
        return running != null;
    }

    @Override
    public long incompleteInputBytes() {
        return running == null
                ? 0
                : running.partialMessageBudget().bytes() + decoder.bufferedBytes();
    }

    @Override
    public @Nullable MemoryPool poolToAwait() {
        return running == null
                ? null
                : running.shared()
                        .services()
                        .quotas()
                        .poolToAwait(incompleteInputBytes(), running.session().pendingBytes());
    }

    @Override
    public @Nullable MemoryPool heldDeliveryPool() {
        return running == null ? null : running.memory().heldDeliveryPool();
    }

    @Override
    public long flowControlledBytes() {
        return running == null ? 0 : running.window().usedBytes();
    }

    @Override
    public void onShutdown() {
        close(
                ReplyCode.CONNECTION_FORCED,
                "CONNECTION_FORCED - broker forced connection closure with reason 'shutdown'",
                0);
    }

    @Override
    public void handlerAdded(ChannelHandlerContext context) {
        AmqpFrameWriter frames = new AmqpFrameWriter(context, AmqpLimits.INITIAL_FRAME_MAX);
        transport = new Transport(context, frames, new MethodWriter(frames));
        handshake = new AmqpHandshake(this, shared, tls);
        handshakeTimer =
                context.executor()
                        .schedule(
                                this::onHandshakeTimeout,
                                AmqpLimits.HANDSHAKE_TIMEOUT_MS,
                                TimeUnit.MILLISECONDS);
    }

    private void cancelHandshakeTimer() {
        if (handshakeTimer != null) {
            handshakeTimer.cancel(false);
            handshakeTimer = null;
        }
    }

    private void onHandshakeTimeout() {
        if (phase == Phase.HANDSHAKE) {
            LOG.info("AMQP client {}: handshake timed out after 10 s", peer());
            closeSocket();
        }
    }

    // Frame handling.

    @Override
    public void onBytesRead(int bytes) {
        reading = true;
        bytesIn.add(bytes);
    }

    @Override
    public boolean onProtocolHeader(ByteBuf header) {
        return handshake().onProtocolHeader(header);
    }

    @Override
    public void onFrame(int type, int channel, ByteBuf payload) {
        if (phase == Phase.CLOSED) {
            return;
        }
        if (type == FrameType.METHOD) {
            traffic.onRequest();
        }
        try {
            if (type == FrameType.HEARTBEAT) {
                onHeartbeatFrame(channel);
            } else if (channel == 0) {
                onControlFrame(type, payload);
            } else if (phase == Phase.RUNNING) {
                running().onFrame(type, channel, payload);
            } else if (phase == Phase.HANDSHAKE) {
                throw new AmqpException(
                        ReplyCode.CHANNEL_ERROR,
                        "frame received on channel %s before the connection is open"
                                .formatted(channel));
            }
        } catch (AmqpException error) {
            int id = type == FrameType.METHOD ? MethodDecoder.id(payload) : MethodId.BASIC_PUBLISH;
            fail(channel, id, error);
        }
    }

    private static void onHeartbeatFrame(int channel) throws AmqpException {
        if (channel != 0) {
            throw new AmqpException(
                    ReplyCode.UNEXPECTED_FRAME,
                    "heartbeat on channel %s, allowed: 0".formatted(channel));
        }
    }

    private void onControlFrame(int type, ByteBuf payload) throws AmqpException {
        if (type != FrameType.METHOD) {
            if (phase != Phase.CLOSING) {
                throw new AmqpException(
                        ReplyCode.UNEXPECTED_FRAME, "expected method frame on channel 0");
            }
            return;
        }
        int id = MethodDecoder.id(payload);
        if (phase == Phase.CLOSING) {
            if (id == MethodId.CONNECTION_CLOSE) {
                transport().out().emptyMethod(0, MethodId.CONNECTION_CLOSE_OK);
            } else if (id == MethodId.CONNECTION_CLOSE_OK) {
                closeSocket();
            }
            return;
        }
        AmqpMethod method = MethodDecoder.decode(payload.nioBuffer());
        switch (phase) {
            case HANDSHAKE -> handshake().onMethod(method);
            case RUNNING -> {
                if (method instanceof AmqpMethod.ConnectionClose(int code, String text)) {
                    LOG.debug("AMQP connection {} closed by the client: {} {}", peer(), code, text);
                    phase = Phase.ENDING;
                    scheduleIteration();
                } else {
                    running().onControlMethod(method);
                }
            }
            case ENDING, CLOSING, CLOSED -> {}
        }
    }

    @Override
    public void onFrameError(AmqpException error) {
        fail(0, 0, error);
        // A close-ok can no longer be decoded. Give the client a moment to read the close.
        transport()
                .context()
                .executor()
                .schedule(
                        this::closeSocket, AmqpLimits.FRAME_ERROR_LINGER_MS, TimeUnit.MILLISECONDS);
    }

    /// Handles a client error by closing the channel or the connection, depending on the reply
    /// code.
    ///
    /// @param channel the channel number, or 0 for the connection
    /// @param id the id of the failed method, or 0 if none
    void fail(int channel, int id, AmqpException error) {
        if (phase == Phase.CLOSED || phase == Phase.CLOSING) {
            return;
        }
        LOG.info("AMQP client {}, channel {}: {}", peer(), channel, error.replyText());
        if (channel != 0
                && !error.code().closesConnection()
                && running != null
                && running.closeChannel(channel, id, error)) {
            traffic.onError();
            scheduleIteration();
            return;
        }
        close(error.code(), error.replyText(), id);
    }

    // Closing.

    /// Sends `connection.close` and closes the socket once the client acknowledges it.
    void close(ReplyCode code, String text, int failedMethodId) {
        if (phase == Phase.CLOSED || phase == Phase.CLOSING) {
            return;
        }
        if (code != ReplyCode.CONNECTION_FORCED) {
            traffic.onError();
        }
        boolean canSendClose = phase != Phase.HANDSHAKE || handshake().canReceiveClose();
        releaseResources();
        if (!canSendClose) {
            closeSocket();
            return;
        }
        phase = Phase.CLOSING;
        Runnable sendClose =
                () -> {
                    if (phase == Phase.CLOSING) {
                        transport().out().connectionClose(code.number(), text, failedMethodId);
                        flush(null);
                    }
                };
        if (running == null || code == ReplyCode.CONNECTION_FORCED) {
            sendClose.run();
        } else {
            running.whenReleased(sendClose);
        }
        pauseReading(false);
        scheduleSocketClose();
    }

    /// Closes the socket after a timeout, because the client may never read the remaining output.
    private void scheduleSocketClose() {
        closeTimer =
                transport()
                        .context()
                        .executor()
                        .schedule(
                                this::closeSocket,
                                AmqpLimits.CLOSE_TIMEOUT_MS,
                                TimeUnit.MILLISECONDS);
    }

    /// Completes a client-initiated close after all of its requests have completed.
    private void completeClientClose() {
        AmqpOpenConnection current = running();
        releaseResources();
        phase = Phase.CLOSING;
        current.whenReleased(
                () -> {
                    if (phase == Phase.CLOSING) {
                        transport().out().emptyMethod(0, MethodId.CONNECTION_CLOSE_OK);
                        flush(this::closeSocket);
                        scheduleSocketClose();
                    }
                });
    }

    private void releaseResources() {
        if (running != null) {
            running.release();
        }
    }

    /// Closes the socket now.
    void closeSocket() {
        if (phase != Phase.CLOSED) {
            phase = Phase.CLOSED;
            flush(null);
            transport().context().close();
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        phase = Phase.CLOSED;
        cancelHandshakeTimer();
        if (closeTimer != null) {
            closeTimer.cancel(false);
        }
        releaseResources();
        if (heartbeats != null) {
            heartbeats.stop();
        }
        transport().frames().release();
        context.fireChannelInactive();
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        if (cause instanceof IOException) {
            LOG.debug("I/O error on AMQP connection {}", peer(), cause);
            closeSocket();
        } else if (cause instanceof DecoderException && phase == Phase.HANDSHAKE) {
            LOG.info("AMQP client {}: {}", peer(), describeHandshakeFailure(cause));
            closeSocket();
        } else {
            LOG.error("AMQP connection {} failed", peer(), cause);
            close(ReplyCode.INTERNAL_ERROR, "INTERNAL_ERROR - see the node's log", 0);
        }
    }

    private static String describeHandshakeFailure(Throwable cause) {
        return cause instanceof NotSslRecordException
                ? "this port requires TLS (amqps); use amqp.port for plaintext connections"
                : String.valueOf(cause.getMessage());
    }

    // Iterations.

    @Override
    public void channelReadComplete(ChannelHandlerContext context) {
        reading = false;
        finishIteration();
        context.fireChannelReadComplete();
    }

    /// Makes sure that an iteration finishes: at the end of the current read, or otherwise in a new
    /// event loop task.
    void scheduleIteration() {
        if (!reading && !iterationScheduled) {
            iterationScheduled = true;
            transport().context().executor().execute(this::finishIteration);
        }
    }

    /// Calls [#scheduleIteration] after a delay.
    void scheduleIterationIn(long ms) {
        if (!delayedIterationScheduled) {
            delayedIterationScheduled = true;
            transport()
                    .context()
                    .executor()
                    .schedule(
                            () -> {
                                delayedIterationScheduled = false;
                                scheduleIteration();
                            },
                            ms,
                            TimeUnit.MILLISECONDS);
        }
    }

    private void finishIteration() {
        iterationScheduled = false;
        if (running != null && (phase == Phase.RUNNING || phase == Phase.ENDING)) {
            running.finishIteration();
            if (phase == Phase.ENDING && running.isIdle()) {
                completeClientClose();
            }
        }
        flush(null);
        if (running != null && phase == Phase.RUNNING) {
            pauseReading(running.shouldPauseReads());
        }
    }

    /// @param written runs when all output is written; may be `null`
    void flush(@Nullable Runnable written) {
        transport().frames().flush(written);
        bytesOut.set(transport().frames().bytesOut());
    }

    void pauseReading(boolean pause) {
        var config = transport().context().channel().config();
        if (config.isAutoRead() == pause) {
            config.setAutoRead(!pause);
        }
    }

    // Callbacks from the handshake.

    boolean isInHandshake() {
        return phase == Phase.HANDSHAKE;
    }

    /// Switches to the running phase after a successful handshake.
    void onOpened(AmqpOpenConnection connection) {
        running = connection;
        phase = Phase.RUNNING;
        cancelHandshakeTimer();
        handshake = null;
    }

    void onTuned(long frameMax, int heartbeatSeconds) {
        decoder.frameMax(frameMax);
        transport().frames().frameMax(frameMax);
        heartbeats =
                new AmqpHeartbeatMonitor(
                        this, transport().context().channel().eventLoop(), heartbeatSeconds);
    }

    // Heartbeats.

    @Override
    public long bytesIn() {
        return bytesIn.get();
    }

    @Override
    public long bytesOut() {
        return bytesOut.get();
    }

    @Override
    public boolean isReadPaused() {
        return !transport().context().channel().config().isAutoRead();
    }

    @Override
    public void sendHeartbeat() {
        // Pending output already serves as a heartbeat.
        if (transport().context().channel().isWritable()) {
            transport().frames().writeHeartbeat();
            flush(null);
        }
    }

    /// Records whether the client is blocked by a resource alarm.
    void setBlocked(boolean blocked) {
        Check.present(heartbeats, "connection is not tuned yet").setBlocked(blocked);
    }

    @Override
    public void onHeartbeatTimeout() {
        LOG.info("Closing AMQP connection {}: missed heartbeats from the client", peer());
        closeSocket();
    }

    /// Runs the action on the event loop after `waitMs`, once the connections closed by then have
    /// released their resources.
    void runAfterCleanup(long waitMs, Runnable action) {
        transport()
                .context()
                .executor()
                .schedule(
                        () ->
                                shared.listener()
                                        .cleanupTracker()
                                        .awaitCleanup(
                                                transport().context().executor(),
                                                () -> runOnEventLoop(action)),
                        waitMs,
                        TimeUnit.MILLISECONDS);
    }

    /// Runs the action on the connection's event loop, or drops it if the listener is closed.
    /// Thread-safe.
    void runOnEventLoop(Runnable action) {
        try {
            transport().context().executor().execute(action);
        } catch (RejectedExecutionException e) {
            LOG.debug(
                    "Dropped a task for AMQP connection {}: its event loop has shut down", peer());
        }
    }

    ClientTraffic traffic() {
        return traffic;
    }

    Transport transport() {
        return Check.present(transport, "connection has no socket");
    }

    String peer() {
        return String.valueOf(transport().context().channel().remoteAddress());
    }

    private AmqpHandshake handshake() {
        return Check.present(handshake, "handshake has already completed");
    }

    private AmqpOpenConnection running() {
        return Check.present(running, "the connection is not open");
    }

    /// Called when the node's resource alarm is raised or cleared.
    void onAlarmChanged() {
        if (running != null && phase == Phase.RUNNING) {
            running.onAlarmChanged();
        }
    }

    void closeIfNetworkRuleRemoved() {
        if (running != null && phase == Phase.RUNNING && running.user().isRevokedNetworkClient()) {
            close(
                    ReplyCode.CONNECTION_FORCED,
                    "CONNECTION_FORCED - access without credentials was closed for this network",
                    0);
            scheduleIteration();
        }
    }
}
