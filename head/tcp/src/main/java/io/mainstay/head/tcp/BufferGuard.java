package io.mainstay.head.tcp;

import io.mainstay.common.memory.MemoryPool;
import io.mainstay.common.memory.ResponseScheduler;
import io.netty.buffer.ByteBuf;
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
/// - A client waits while the protocol has no memory for its complete requests.
/// - While all clients together fill the pool, large requests are read one at a time.
/// - Above that limit, further clients wait. Far above it, a client is closed if it adds input out of turn.
/// - While they hold half of it, the larger ones are closed once they have stalled
///   for [#STALL_SECONDS]. A client that makes progress is never closed.
/// - A stalled client is closed sooner if others wait for its turn, or for the memory of its responses.
///
/// The guard sees no messages. It compares two numbers after each read from the socket, and runs a
/// timer only while the connection is counted.
final class BufferGuard extends ReadGate {

    private static final Logger LOG = LoggerFactory.getLogger(BufferGuard.class);

    /// The bytes that are not counted.
    static final int UNCOUNTED_BYTES = 8 << 10;

    /// The input that never waits for a turn; also the min change of a larger size that counts as progress.
    static final int ALLOWANCE_BYTES = 64 << 10;

    static final int STALL_SECONDS = 10;

    /// The time for which the protocol may pause a large client while the pool is full. The pause may
    /// be for a memory alarm that only the end of this client would clear.
    static final int PAUSE_SECONDS = 20;

    /// The time for which a client may stall in its turn while others wait for it.
    static final int TURN_SECONDS = ResponseScheduler.STALL_SECONDS;

    private final String protocol;
    private final TcpConnection connection;
    private final ConnectionMemory memory;
    private final long maxUnreadBytes;
    private final MemoryPool pool;

    /// False if the protocol charges [#pool], and limits its input.
    private final boolean chargesPool;

    private @Nullable InputThrottle throttle;
    private @Nullable Future<?> timer;

    private @Nullable PoolWait poolWait;

    private long countedBytes;
    private long bytesAtLastProgress;
    private long lastInputBytes;
    private int stalledSeconds;
    private int pausedSeconds;
    private boolean isDisconnected;

    /// Whether the present request has waited for [#STALL_SECONDS] behind others, which may all stall.
    private boolean hasWaitedForCrowd;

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

        int bytes = message instanceof ByteBuf buffer ? buffer.readableBytes() : 0;
        context.fireChannelRead(message);
        if (poolWait != null && !poolWait.isWaiting() && !poolWait.covers(bytes)) {
            poolWait.close();
        }
        if (poolWait == null && poolToAwait() instanceof MemoryPool requests) {
            poolWait =
                    new PoolWait(
                            requests,
                            context.executor(),
                            () -> check(context),
                            () -> poolWait = null);
            if (requests.equals(pool)) {
                poolWait.limitTo(STALL_SECONDS, () -> hasWaitedForCrowd = true);
            }
        }
        if (waitsForPool() || pool.isFull()) {
            onInput(context);
        }
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext context) {
        context.fireChannelReadComplete();
        if (poolWait != null && !poolWait.isWaiting()) {
            poolWait.close();
        }
        onInput(context);
    }

    private void onInput(ChannelHandlerContext context) {
        check(context);
        long input = connection.incompleteInputBytes();
        boolean hasGrown = input > lastInputBytes;
        lastInputBytes = input;
        hasWaitedForCrowd &= input > 0;
        if (throttle == null && input > ALLOWANCE_BYTES && chargesPool) {
            throttle = new InputThrottle(memory, context.executor(), () -> check(context));
        }
        if (throttle != null && context.channel().isActive()) {
            throttle.onInput(input > ALLOWANCE_BYTES ? input : 0);
            check(context);
        }
        if (hasGrown && input > UNCOUNTED_BYTES && isOutOfTurn()) {
            disconnect(
                    context,
                    "buffer memory is exhausted by the incomplete requests of too many clients");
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
        if (!channel.isActive() || isDisconnected) {
            return 0;
        }
        long backlog = OutputBacklog.bytesOf(channel);
        long unread = Math.max(0, backlog - connection.flowControlledBytes());
        setPaused(context, unread > maxUnreadBytes || isWaiting() || waitsForPool());
        long input = connection.incompleteInputBytes();
        long bytes = unread + input + connection.queuedOutputBytes();
        // A decoder doubles its buffer as it grows, so input counts twice.
        count(bytes > UNCOUNTED_BYTES ? bytes + input : 0);

        long minChange = bytes > ALLOWANCE_BYTES ? ALLOWANCE_BYTES : 1;
        long remaining = unread == 0 ? bytes : bytes - OutputBacklog.sentBytesOf(channel);
        if (bytes <= UNCOUNTED_BYTES || Math.abs(remaining - bytesAtLastProgress) >= minChange) {
            bytesAtLastProgress = remaining;
            stalledSeconds = 0;
        }
        if (bytes > UNCOUNTED_BYTES && timer == null) {
            timer = context.executor().schedule(() -> onTimer(context), 1, TimeUnit.SECONDS);
        }
        return bytes;
    }

    private @Nullable MemoryPool poolToAwait() {
        if (isNewcomerToCrowd()) {
            long input = connection.incompleteInputBytes();
            if (input >= UNCOUNTED_BYTES / 2 && input <= UNCOUNTED_BYTES && !hasWaitedForCrowd) {
                return pool;
            }
        }
        return connection.poolToAwait();
    }

    /// Such a connection holds nothing in the pool, so it can wait for those that do.
    private boolean isNewcomerToCrowd() {
        return chargesPool && countedBytes == 0 && memory.isCrowded();
    }

    /// Whether the next read must be short. Otherwise each of thousands of connections would take a
    /// whole buffer before it is paused or closed.
    boolean needsShortRead() {
        if (poolWait != null && !poolWait.isWaiting()) {
            return false;
        }
        return isNewcomerToCrowd() || isOutOfTurn() || connection.poolToAwait() != null;
    }

    private boolean isOutOfTurn() {
        return chargesPool && memory.isExhausted() && (throttle == null || !throttle.hasTurn());
    }

    private boolean waitsForPool() {
        return poolWait != null && poolWait.isWaiting();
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
        pausedSeconds = waitsForNode && !isWaiting() && pool.isFull() ? pausedSeconds + 1 : 0;
        if (pausedSeconds >= PAUSE_SECONDS
                && countedBytes > 0
                && memory.isAboveAverage(countedBytes)) {
            disconnect(
                    context,
                    "buffer memory is full, and it holds %d bytes of a request that the node cannot accept now"
                            .formatted(bytes));
            return;
        }
        if (bytes <= UNCOUNTED_BYTES || waitsForNode) {
            stalledSeconds = 0;
            if (throttle != null && throttle.hasTurn() && !throttle.isPaused()) {
                throttle.stop();
            }
            return;
        }
        boolean blocksOthers =
                (throttle != null && throttle.blocksOthers())
                        || (!channel.isWritable() && connection.blocksResponses());
        boolean isExcessive =
                countedBytes > 0
                        && pool.usedBytes() > pool.limitBytes() / 2
                        && memory.isAboveAverage(countedBytes);
        if ((blocksOthers && stalledSeconds >= TURN_SECONDS)
                || (isExcessive && stalledSeconds >= STALL_SECONDS)) {
            disconnect(
                    context,
                    "buffer memory is low, and it has held %d bytes of incomplete requests or unread responses for %d s"
                            .formatted(bytes, stalledSeconds));
        }
    }

    private void disconnect(ChannelHandlerContext context, String reason) {
        Channel channel = context.channel();
        if (!channel.isActive() || isDisconnected) {
            return;
        }
        LOG.warn("Disconnecting {} client {}: {}", protocol, channel.remoteAddress(), reason);
        isDisconnected = true;
        stop();
        setPaused(context, false);
        if (!channel.isWritable() || !connection.failForMemory(reason)) {
            context.close();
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
            long change = (bytes & -UNCOUNTED_BYTES) - (before & -UNCOUNTED_BYTES);
            if (change != 0) {
                pool.add(change);
            }
        }
    }

    private void stop() {
        if (timer != null) {
            timer.cancel(false);
        }
        if (throttle != null) {
            throttle.stop();
        }
        if (poolWait != null) {
            poolWait.close();
        }
        count(0);
    }

    /// Called when the connection has closed.
    @Override
    public void handlerRemoved(ChannelHandlerContext context) {
        stop();
    }

    /// Returns 0 if the protocol charges its own pool.
    long chargedBytes() {
        return chargesPool ? countedBytes : 0;
    }
}
