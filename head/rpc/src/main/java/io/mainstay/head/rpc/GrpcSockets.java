package io.mainstay.head.rpc;

import io.netty.channel.ChannelHandlerContext;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/// The open connections of one gRPC server. Thread-safe.
final class GrpcSockets {
    private final Set<ChannelHandlerContext> open = ConcurrentHashMap.newKeySet();

    /// @param context of a handler between the socket and HTTP/2
    void add(ChannelHandlerContext context) {
        open.add(context);
        context.channel().closeFuture().addListener(_ -> open.remove(context));
    }

    /// Closes the sockets without resetting their streams.
    void disconnectAll() {
        open.forEach(ChannelHandlerContext::close);
    }

    /// Like [#disconnectAll], and waits until they are closed.
    void closeAll(long timeoutSeconds) throws InterruptedException {
        ChannelHandlerContext[] all = open.toArray(ChannelHandlerContext[]::new);
        CountDownLatch closed = new CountDownLatch(all.length);
        for (ChannelHandlerContext context : all) {
            context.close().addListener(_ -> closed.countDown());
        }
        var _ = closed.await(timeoutSeconds, TimeUnit.SECONDS);
    }
}
