package io.mainstay.head.tcp;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.EventLoop;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.net.SocketAddress;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/// A listening socket that closes while the node rejects its clients, so that their connections are
/// refused. Seata's client would wait 30 s for a login on a socket that is accepted and then closed, and a
/// load balancer's TCP check would pass. Thread-safe.
final class SuspendableListener {

    private static final Logger LOG = LoggerFactory.getLogger(SuspendableListener.class);
    private static final long CHECK_MS = 100;

    private final ServerBootstrap bootstrap;
    private final SocketAddress address;
    private final EventLoop loop;
    private final BooleanSupplier isRejecting;

    // Guarded by this.
    private Channel channel;
    private boolean isSuspended;
    private boolean hasFailed;
    private boolean isClosed;

    SuspendableListener(ServerBootstrap bootstrap, Channel bound, BooleanSupplier isRejecting) {
        this.bootstrap = bootstrap;
        this.channel = bound;
        this.address = bound.localAddress();
        this.loop = bound.eventLoop();
        this.isRejecting = isRejecting;
    }

    /// Closes the socket until the node serves again. Does not block.
    synchronized void suspend() {
        if (!isSuspended && !isClosed) {
            isSuspended = true;
            var _ = channel.close();
            checkLater();
        }
    }

    private void checkLater() {
        var _ = loop.schedule(this::check, CHECK_MS, TimeUnit.MILLISECONDS);
    }

    private synchronized void check() {
        if (isClosed) {
            return;
        }
        if (isRejecting.getAsBoolean()) {
            checkLater();
        } else {
            ChannelFuture binding = bootstrap.bind(address);
            channel = binding.channel();
            binding.addListener((ChannelFutureListener) this::onBound);
        }
    }

    private synchronized void onBound(ChannelFuture binding) {
        isSuspended = !binding.isSuccess();
        if (isSuspended && !isClosed) {
            if (!hasFailed) {
                LOG.error(
                        "Cannot listen on {} again, will retry: {}",
                        address,
                        String.valueOf(binding.cause()));
            }
            checkLater();
        }
        hasFailed = isSuspended;
    }

    synchronized ChannelFuture close() {
        isClosed = true;
        return channel.close();
    }
}
