package io.mainstay.head.tcp;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/// Limits the time and the input of a connection until it is authenticated, and then removes itself
/// from the pipeline. Confined to the event loop.
///
/// At [#MAX_BYTES], and beyond its allowance while the shared [ConnectionMemory] is used up, the
/// connection is paused and not closed: a client may send requests behind its credentials while
/// those are still being verified. Every login has a response, so the guard checks for it on each
/// flush.
final class LoginGuard extends ReadGate {

    private static final Logger LOG = LoggerFactory.getLogger(LoginGuard.class);

    static final long DEFAULT_TIMEOUT_SECONDS = 30;
    static final int MAX_BYTES = 256 << 10;

    /// Enough for an ordinary login, which therefore works when others have used up the
    /// [ConnectionMemory].
    static final int ALLOWANCE_BYTES = 8 << 10;

    private final String protocol;
    private final TcpConnection connection;
    private final ConnectionMemory memory;
    private @Nullable Future<?> timeout;
    private @Nullable Future<?> retry;
    private long receivedBytes;
    private long countedBytes;
    private boolean rejected;

    LoginGuard(String protocol, TcpConnection connection, ConnectionMemory memory) {
        this.protocol = protocol;
        this.connection = connection;
        this.memory = memory;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext context) {
        timeout =
                context.executor()
                        .schedule(
                                () -> onTimeout(context),
                                connection.loginTimeoutSeconds(),
                                TimeUnit.SECONDS);
    }

    private void onTimeout(ChannelHandlerContext context) {
        if (!removeIfAuthenticated(context)) {
            reject(context, "it did not log in within " + connection.loginTimeoutSeconds() + " s");
        }
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        ByteBuf bytes = (ByteBuf) message;
        if (rejected) {
            bytes.release();
            return;
        }
        receivedBytes += bytes.readableBytes();
        context.fireChannelRead(bytes);
        if (!removeIfAuthenticated(context) && receivedBytes > ALLOWANCE_BYTES) {
            reserveMemory(context);
        }
    }

    /// Pauses reading, and retries every second, if the shared memory has no room for the input.
    private void reserveMemory(ChannelHandlerContext context) {
        boolean fits = memory.tryAddLoginBytes(receivedBytes - countedBytes);
        if (fits) {
            countedBytes = receivedBytes;
        } else if (retry == null) {
            retry = context.executor().schedule(() -> onRetry(context), 1, TimeUnit.SECONDS);
        }
        setPaused(context, !fits || receivedBytes >= MAX_BYTES);
    }

    private void onRetry(ChannelHandlerContext context) {
        retry = null;
        if (!removeIfAuthenticated(context)) {
            reserveMemory(context);
        }
    }

    @Override
    public void flush(ChannelHandlerContext context) {
        context.flush();
        removeIfAuthenticated(context);
    }

    /// @return whether the guard is no longer in the pipeline
    private boolean removeIfAuthenticated(ChannelHandlerContext context) {
        if (!context.isRemoved() && !rejected && connection.isAuthenticated()) {
            context.pipeline().remove(this);
        }
        return context.isRemoved();
    }

    private void reject(ChannelHandlerContext context, String reason) {
        if (!rejected) {
            rejected = true;
            LOG.info(
                    "Disconnecting {} client {}: {}",
                    protocol,
                    context.channel().remoteAddress(),
                    reason);
            context.close();
        }
    }

    /// Also called when the connection has closed.
    @Override
    public void handlerRemoved(ChannelHandlerContext context) {
        if (timeout != null) {
            timeout.cancel(false);
        }
        if (retry != null) {
            retry.cancel(false);
        }
        if (countedBytes > 0) {
            memory.releaseLoginBytes(countedBytes);
        }
        if (context.channel().config().getRecvByteBufAllocator()
                instanceof LoginReadAllocator reads) {
            reads.onLoggedIn();
        }
        setPaused(context, false);
    }
}
