package io.mainstay.head.tcp;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;

import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;

/// Stops accepting while many connections wait for their event loops. Further clients then wait in
/// the operating system's backlog.
///
/// A closed connection frees its memory in a task at the end of its loop's queue. Behind a burst of
/// accepted connections, those that a limit has rejected would fill the heap.
///
/// A handler of a listening channel, confined to that channel's event loop.
public final class AcceptThrottle extends ChannelInboundHandlerAdapter {
    /// Netty accepts up to 16 connections in one read, so a few more can be pending.
    static final int MAX_PENDING = 128;

    private int pending;

    /// Throttles a listener that is already bound, unless it is throttled. Any thread.
    public static void install(Channel listener) {
        if (!isInstalled(listener)) {
            runUnlessStopped(
                    listener.eventLoop(),
                    () -> {
                        if (!isInstalled(listener)) {
                            listener.pipeline().addFirst(new AcceptThrottle());
                        }
                    });
        }
    }

    private static boolean isInstalled(Channel listener) {
        return listener.pipeline().get(AcceptThrottle.class) != null;
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object accepted) {
        // The next handler assigns an event loop, and submits the registration to it.
        context.fireChannelRead(accepted);
        Channel connection = (Channel) accepted;
        if (!connection.isOpen()) {
            return;
        }
        if (++pending >= MAX_PENDING) {
            context.channel().config().setAutoRead(false);
        }
        runUnlessStopped(
                connection.eventLoop(),
                () -> runUnlessStopped(context.executor(), () -> onRegistered(context)));
    }

    private void onRegistered(ChannelHandlerContext context) {
        if (--pending == MAX_PENDING / 2) {
            context.channel().config().setAutoRead(true);
        }
    }

    private static void runUnlessStopped(Executor loop, Runnable task) {
        try {
            loop.execute(task);
        } catch (RejectedExecutionException stopped) {
            // The server is closing.
        }
    }
}
