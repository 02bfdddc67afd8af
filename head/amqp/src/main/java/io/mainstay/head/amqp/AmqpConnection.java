package io.mainstay.head.amqp;

import io.mainstay.common.Check;
import io.mainstay.head.amqp.wire.AmqpException;
import io.mainstay.head.amqp.wire.AmqpFrameDecoder;
import io.mainstay.head.amqp.wire.FrameType;
import io.mainstay.head.amqp.wire.AmqpFrameWriter;
import io.mainstay.head.amqp.wire.AmqpMethod;
import io.mainstay.head.amqp.wire.MethodDecoder;
import io.mainstay.head.amqp.wire.MethodId;
import io.mainstay.head.amqp.wire.MethodWriter;
import io.mainstay.head.amqp.wire.ReplyCode;
import io.mainstay.head.tcp.TcpConnection;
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

/// One connection: its phases, and what goes to which channel. Event loop only, but for
/// [#runOnEventLoop].
///
/// ```
/// HANDSHAKE ── open-ok ──► RUNNING ── client closes ──► ENDING ── all answered ──► CLOSED
///     │                       │
///     └─────── an error ──────┴──► CLOSING ── close-ok, or 10 s ──► CLOSED
/// ```
/// What was read together is worked off together: publishes leave in one go and confirms are told
/// in one go at the end of such a *turn*.
final class AmqpConnection extends ChannelInboundHandlerAdapter
        implements TcpConnection, AmqpFrameDecoder.Listener, AmqpHeartbeatMonitor.MonitoredConnection {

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
    private final AmqpFrameDecoder decoder = new AmqpFrameDecoder(this, AmqpLimits.INITIAL_FRAME_MAX);
    private final SingleWriterCounter bytesIn = new SingleWriterCounter();
    private final SingleWriterCounter bytesOut = new SingleWriterCounter();
    private Phase phase = Phase.HANDSHAKE;
    private @Nullable Transport transport;
    private @Nullable AmqpHandshake handshake;

    /// Ends a handshake that takes too long; cancelled afterwards, since it knows the connection.
    private @Nullable Future<?> handshakeTimer;

    /// Until the client has taken its goodbye.
    private @Nullable Future<?> closeTimer;

    private @Nullable AmqpOpenConnection running;
    private @Nullable AmqpHeartbeatMonitor heartbeats;
    private boolean reading;
    private boolean iterationScheduled;
    private boolean delayedIterationScheduled;

    /// What exists as soon as there is a socket.
    record Transport(ChannelHandlerContext context, AmqpFrameWriter frames, MethodWriter out) {}

    AmqpConnection(AmqpSharedState shared, boolean tls) {
        this.shared = shared;
        this.tls = tls;
    }

    @Override
    public void addHandlers(ChannelPipeline pipeline) {
        pipeline.addLast(decoder, this);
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

    // Frames.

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
                        "frame received on channel %s before the connection is open".formatted(channel));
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
        // No close-ok can be read any more; the client gets a moment to read our close.
        transport().context()
                .executor()
                .schedule(this::closeSocket, AmqpLimits.FRAME_ERROR_LINGER_MS, TimeUnit.MILLISECONDS);
    }

    /// A client did what cannot be done: closes the channel or the connection, as the code says.
    ///
    /// @param channel its number, 0: the connection
    /// @param id of the method that failed, 0: none
    void fail(int channel, int id, AmqpException error) {
        if (phase == Phase.CLOSED || phase == Phase.CLOSING) {
            return;
        }
        LOG.info("AMQP client {}, channel {}: {}", peer(), channel, error.replyText());
        if (channel != 0
                && !error.code().closesConnection()
                && running != null
                && running.closeChannel(channel, id, error)) {
            scheduleIteration();
            return;
        }
        close(error.code(), error.replyText(), id);
    }

    // The end.

    /// Tells the client that the connection ends, and ends it when the client has understood.
    void close(ReplyCode code, String text, int failedMethodId) {
        if (phase == Phase.CLOSED || phase == Phase.CLOSING) {
            return;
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

    /// The client may not take what is left for it.
    private void scheduleSocketClose() {
        closeTimer =
                transport().context()
                        .executor()
                        .schedule(this::closeSocket, AmqpLimits.CLOSE_TIMEOUT_MS, TimeUnit.MILLISECONDS);
    }

    /// The client wants to go and everything that it asked for is answered.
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

    // Turns.

    @Override
    public void channelReadComplete(ChannelHandlerContext context) {
        reading = false;
        finishIteration();
        context.fireChannelReadComplete();
    }

    /// Something happened that a turn must end: it ends with what is being read, or else soon.
    void scheduleIteration() {
        if (!reading && !iterationScheduled) {
            iterationScheduled = true;
            transport().context().executor().execute(this::finishIteration);
        }
    }

    /// As [#scheduleIteration], after a while.
    void scheduleIterationIn(long ms) {
        if (!delayedIterationScheduled) {
            delayedIterationScheduled = true;
            transport().context()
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

    /// @param written runs when everything has left, `null`: nobody asks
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

    // What the handshake decides.

    boolean isInHandshake() {
        return phase == Phase.HANDSHAKE;
    }

    /// The connection is open.
    void onOpened(AmqpOpenConnection connection) {
        running = connection;
        phase = Phase.RUNNING;
        cancelHandshakeTimer();
        handshake = null;
    }

    void onTuned(long frameMax, int heartbeatSeconds) {
        decoder.frameMax(frameMax);
        transport().frames().frameMax(frameMax);
        heartbeats = new AmqpHeartbeatMonitor(this, transport().context().channel().eventLoop(), heartbeatSeconds);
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
        // What waits to be written says the same.
        if (transport().context().channel().isWritable()) {
            transport().frames().writeHeartbeat();
            flush(null);
        }
    }

    /// The client waits for the end of an alarm, or not any more.
    void setBlocked(boolean blocked) {
        Check.present(heartbeats, "connection is not tuned yet").setBlocked(blocked);
    }

    @Override
    public void onHeartbeatTimeout() {
        LOG.info("Closing AMQP connection {}: missed heartbeats from the client", peer());
        closeSocket();
    }

    /// Runs it on the event loop after so long, when nothing is left of clients that are gone by then.
    void runAfterCleanup(long waitMs, Runnable action) {
        transport().context()
                .executor()
                .schedule(
                        () ->
                                shared.cleanupTracker()
                                        .awaitCleanup(transport().context().executor(), () -> runOnEventLoop(action)),
                        waitMs,
                        TimeUnit.MILLISECONDS);
    }

    /// Runs it on the connection's event loop, or never if the head is closed. Any thread.
    void runOnEventLoop(Runnable action) {
        try {
            transport().context().executor().execute(action);
        } catch (RejectedExecutionException e) {
            LOG.debug("Dropped a task for AMQP connection {}: its event loop has shut down", peer());
        }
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

    /// The alarm of the node rings, or ends.
    void onAlarmChanged() {
        if (running != null && phase == Phase.RUNNING) {
            running.onAlarmChanged();
        }
    }
}
