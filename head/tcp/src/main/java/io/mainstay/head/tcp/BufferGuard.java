package io.mainstay.head.tcp;

import io.mainstay.common.memory.MemoryPool;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.Objects;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/// Limits the memory that only the client can free: input that it has not completed, and output
/// that it has not read. Confined to the event loop.
///
/// - A client with too much unread output is throttled: its socket is not read.
/// - While all clients together fill the pool, large requests are read one at a time.
/// - While they hold half of it, the larger ones are closed once they have stalled
///   for [#STALL_SECONDS]. A client that makes progress is never closed.
///
/// The guard sees no messages. It compares two numbers after each read from the socket, and runs a
/// timer only while the connection is above its allowance.
final class BufferGuard extends ReadGate {

    private static final Logger LOG = LoggerFactory.getLogger(BufferGuard.class);

    /// The bytes that are not counted; also the min change that counts as progress.
    static final int ALLOWANCE_BYTES = 64 << 10;

    static final int STALL_SECONDS = 10;

    /// The time for which a client may stall in its turn while others wait for it.
    static final int TURN_SECONDS = 3;

    private final String protocol;
    private final TcpConnection connection;
    private final ConnectionMemory memory;
    private final long maxUnreadBytes;
    private final MemoryPool pool;

    /// False if the protocol charges [#pool], and limits its input.
    private final boolean chargesPool;

    private @Nullable InputThrottle throttle;
    private @Nullable Future<?> timer;
    private long countedBytes;
    private long bytesAtLastProgress;
    private int stalledSeconds;

    BufferGuard(String protocol, TcpConnection connection, ConnectionMemory memory) {
        this.protocol = protocol;
        this.connection = connection;
        this.memory = memory;
        this.pool = Objects.requireNonNullElse(connection.ownBufferPool(), memory.held());
        this.chargesPool = connection.ownBufferPool() == null;
        this.maxUnreadBytes = Math.min(connection.maxUnreadBytes(), memory.maxUnreadBytes());
    }

    /// One wakeup of the event loop can read a megabyte, which is too much while memory is short.
    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        context.fireChannelRead(message);
        if (pool.isFull()) {
            onInput(context);
        }
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext context) {
        context.fireChannelReadComplete();
        onInput(context);
    }

    private void onInput(ChannelHandlerContext context) {
        check(context);
        long input = connection.incompleteInputBytes();
        if (throttle == null && input > ALLOWANCE_BYTES && chargesPool) {
            throttle = new InputThrottle(memory, context.executor(), () -> check(context));
        }
        if (throttle != null && context.channel().isActive()) {
            throttle.onInput(input > ALLOWANCE_BYTES ? input : 0);
            check(context);
        }
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext context) {
        check(context);
        context.fireChannelWritabilityChanged();
    }

    /// @return the bytes that the connection holds
    private long check(ChannelHandlerContext context) {
        Channel channel = context.channel();
        if (!channel.isActive()) {
            return 0;
        }
        long unread =
                Math.max(0, OutputBacklog.bytesOf(channel) - connection.flowControlledBytes());
        setPaused(context, unread > maxUnreadBytes || isWaiting());
        long input = connection.incompleteInputBytes();
        long bytes = unread + input + connection.queuedOutputBytes();
        // A decoder doubles its buffer as it grows, so input counts twice.
        count(bytes > ALLOWANCE_BYTES ? bytes + input : 0);
        if (bytes <= ALLOWANCE_BYTES || Math.abs(bytes - bytesAtLastProgress) >= ALLOWANCE_BYTES) {
            bytesAtLastProgress = bytes;
            stalledSeconds = 0;
        }
        if (bytes > ALLOWANCE_BYTES && timer == null) {
            timer = context.executor().schedule(() -> onTimer(context), 1, TimeUnit.SECONDS);
        }
        return bytes;
    }

    private boolean isWaiting() {
        return throttle != null && throttle.isPaused();
    }

    private void onTimer(ChannelHandlerContext context) {
        timer = null;
        stalledSeconds++;
        long bytes = check(context);
        Channel channel = context.channel();
        // A client cannot complete its input while the protocol applies backpressure.
        boolean waitsForNode = channel.isWritable() && !channel.config().isAutoRead();
        if (bytes <= ALLOWANCE_BYTES || waitsForNode) {
            stalledSeconds = 0;
            if (throttle != null && throttle.hasTurn()) {
                throttle.stop();
            }
            return;
        }
        boolean blocksOthers =
                throttle != null && throttle.hasTurn() && memory.turns().hasWaiters();
        boolean isExcessive =
                pool.usedBytes() > pool.limitBytes() / 2 && memory.isAboveAverage(countedBytes);
        if ((blocksOthers && stalledSeconds >= TURN_SECONDS)
                || (isExcessive && stalledSeconds >= STALL_SECONDS)) {
            String reason =
                    "buffer memory is low, and it has held %d bytes of incomplete requests or unread responses for %d s"
                            .formatted(bytes, stalledSeconds);
            LOG.warn("Disconnecting {} client {}: {}", protocol, channel.remoteAddress(), reason);
            stop();
            if (!channel.isWritable() || !connection.failForMemory(reason)) {
                context.close();
            }
        }
    }

    private void count(long bytes) {
        if (bytes == countedBytes) {
            return;
        }
        long before = countedBytes;
        countedBytes = bytes;
        memory.updateHeld(before, bytes);
        if (chargesPool) {
            pool.resize(before, bytes);
        }
    }

    private void stop() {
        if (timer != null) {
            timer.cancel(false);
        }
        if (throttle != null) {
            throttle.stop();
        }
        count(0);
    }

    /// Called when the connection has closed.
    @Override
    public void handlerRemoved(ChannelHandlerContext context) {
        stop();
    }
}
