package io.mainstay.head.messaging;

import io.mainstay.messaging.client.ClientException;
import io.mainstay.messaging.client.LargeBufferAccount;
import io.mainstay.messaging.client.SingleWriterCounter;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.util.ReferenceCountUtil;

import org.jspecify.annotations.Nullable;

import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/// Counts the bytes of a [MessagingSocket], sends heartbeats while it is idle, and reports a client that has stopped sending. Any byte counts as a heartbeat. Confined to the event loop, except for the counts.
final class SocketActivityMonitor extends ChannelDuplexHandler implements Runnable {
    private static final long MIN_CHECK_MS = 50;
    private static final long LINGER_CHECK_MS = 50;
    private static final long PROBE_INTERVAL_MS = 2000;

    /// A timeout is detected at most a sixth late.
    private static final int CHECKS_PER_TIMEOUT = 6;

    private final MessagingSocket socket;
    final LargeMessageWatchdog watchdog;
    final SingleWriterCounter bytesIn = new SingleWriterCounter();
    final SingleWriterCounter bytesOut = new SingleWriterCounter();
    private @Nullable Future<?> timer;
    private @Nullable Future<?> probe;

    /// Counts the largest input since frames last stopped waiting.
    final LargeBufferAccount input;

    /// The size of the waiting frames, unless [#input] counts them.
    private long waitingBytes;

    // Counted in checks, so that a stall of this node does not count against the client. A limit of
    // 0 is off.
    private int sendAfter;
    private int timeoutAfter;
    private int sinceWrite;
    private int sinceRead;

    SocketActivityMonitor(MessagingSocket socket) {
        this.socket = socket;
        this.input =
                socket.listener()
                        .services()
                        .quotas()
                        .newInputAccount(socket.listener().protocol().externalName());
        this.watchdog = new LargeMessageWatchdog(socket);
    }

    void start(long sendMs, long timeoutMs) {
        stop();
        long checkMs =
                Math.min(
                        sendMs > 0 ? sendMs / 2 : Long.MAX_VALUE,
                        timeoutMs > 0
                                ? Math.ceilDiv(timeoutMs, CHECKS_PER_TIMEOUT)
                                : Long.MAX_VALUE);
        if (checkMs == Long.MAX_VALUE) {
            return;
        }
        checkMs = Math.max(MIN_CHECK_MS, checkMs);
        sendAfter = sendMs > 0 ? Math.clamp(sendMs / checkMs - 1, 1, Integer.MAX_VALUE) : 0;
        timeoutAfter = Math.clamp(Math.ceilDiv(timeoutMs, checkMs), 0, Integer.MAX_VALUE);
        timer =
                socket.channel()
                        .eventLoop()
                        .scheduleWithFixedDelay(this, checkMs, checkMs, TimeUnit.MILLISECONDS);
    }

    @Override
    public void run() {
        // Pending output already serves as a heartbeat.
        if (sendAfter > 0 && ++sinceWrite >= sendAfter && socket.channel().isWritable()) {
            socket.sendHeartbeat();
        }
        sinceRead = socket.isReadPaused() ? 0 : sinceRead + 1;
        if (timeoutAfter > 0 && sinceRead > timeoutAfter) {
            stop();
            socket.onHeartbeatTimeout();
        }
    }

    /// A blocked socket is not read, so only a write can reveal that the client has closed it.
    void setBlocked(boolean blocked) {
        if (blocked && probe == null) {
            probe =
                    socket.channel()
                            .eventLoop()
                            .scheduleWithFixedDelay(
                                    this::sendProbe,
                                    PROBE_INTERVAL_MS,
                                    PROBE_INTERVAL_MS,
                                    TimeUnit.MILLISECONDS);
        } else if (!blocked && probe != null) {
            probe.cancel(false);
            probe = null;
        }
    }

    private void sendProbe() {
        if (socket.channel().isWritable()) {
            socket.sendHeartbeat();
        }
    }

    /// Runs before the decoder, which copies a complete frame to the heap even if it must wait.
    private void reserveInput(int bytes) {
        if (socket.isClosing()) {
            return;
        }
        try {
            input.growTo(socket.incompleteInputBytes() + bytes);
            watchdog.watch();
        } catch (ClientException full) {
            releaseInput(0);
            socket.fail(full);
        }
    }

    boolean hasLargeInput() {
        return input.isCounted();
    }

    void releaseInput(long remainingBytes) {
        input.shrinkTo(remainingBytes);
        countWaiting(0);
    }

    void countWaiting(long bytes) {
        socket.listener().services().quotas().waitingInput().resize(waitingBytes, bytes);
        waitingBytes = bytes;
    }

    void stop() {
        setBlocked(false);
        watchdog.stop();
        if (timer != null) {
            timer.cancel(false);
            timer = null;
        }
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        long undecodedBytes = socket.incompleteInputBytes();
        if (message instanceof ByteBuf bytes) {
            undecodedBytes += bytes.readableBytes();
            bytesIn.add(bytes.readableBytes());
            reserveInput(bytes.readableBytes());
        }
        sinceRead = 0;
        if (socket.isClosing()) {
            ReferenceCountUtil.release(message);
        } else {
            context.fireChannelRead(message);
            if (socket.hasWaitingFrames() && !socket.isClosing() && !input.isCounted()) {
                countWaiting(
                        waitingBytes + Math.max(0, undecodedBytes - socket.incompleteInputBytes()));
            }
        }
    }

    @Override
    public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
        if (message instanceof ByteBuf bytes) {
            bytesOut.add(bytes.readableBytes());
        }
        sinceWrite = 0;
        context.write(message, promise);
    }

    /// Closing a socket with unread input resets it, and the client could miss the last frame.
    void closeWhenQuiet(long bytesBefore) {
        long bytes = bytesIn.get();
        if (!socket.channel().isActive()) {
            return;
        }
        if (bytes != bytesBefore) {
            socket.schedule(LINGER_CHECK_MS, () -> closeWhenQuiet(bytes));
        } else {
            // Bypasses the codecs, and completes after all earlier output.
            socket.channel()
                    .pipeline()
                    .firstContext()
                    .writeAndFlush(Unpooled.EMPTY_BUFFER)
                    .addListener(ChannelFutureListener.CLOSE);
        }
    }
}
