package io.mainstay.head.web;

import io.netty.channel.Channel;
import io.netty.util.AttributeKey;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.net.impl.ConnectionBase;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/// Bounds the calls of HTTP/2 connections that have not logged in. A rejected call keeps its stream
/// until the client ends it, so it counts until its connection logs in, or until 10 s after it closes.
///
/// A connection that exceeds its allowance while the shared budget is used up is closed.
/// Thread-safe; call it on the request's event loop.
public final class UnauthenticatedCallGuard {
    private static final Logger LOG = LoggerFactory.getLogger(UnauthenticatedCallGuard.class);

    private static final int ALLOWANCE_CALLS = 4;
    private static final int RELEASE_SECONDS = 10;
    private static final int HEAP_BYTES_PER_CALL = 64 << 10;
    private static final AttributeKey<Account> ACCOUNT =
            AttributeKey.valueOf(UnauthenticatedCallGuard.class, "account");

    private final AtomicLong totalCalls = new AtomicLong();
    private final long maxCalls;

    private static final class Account {
        int calls;
        boolean isLoggedIn;
    }

    public UnauthenticatedCallGuard() {
        this(Runtime.getRuntime().maxMemory() / HEAP_BYTES_PER_CALL);
    }

    UnauthenticatedCallGuard(long maxCalls) {
        this.maxCalls = maxCalls;
    }

    /// Counts a new call. Returns `false` if its connection is closed.
    public boolean admit(HttpServerRequest request) {
        return admit(channel(request));
    }

    /// Stops counting the calls of the request's connection.
    public void onLogin(HttpServerRequest request) {
        onLogin(channel(request));
    }

    boolean admit(Channel channel) {
        Account account = account(channel);
        if (account.isLoggedIn) {
            return true;
        }
        if (!channel.isActive()) {
            return false;
        }
        if (account.calls >= ALLOWANCE_CALLS && totalCalls.get() >= maxCalls) {
            LOG.info(
                    "Closed connection from {}: all clients that have not logged in may make {} calls",
                    channel.remoteAddress(),
                    maxCalls);
            // Bypasses the graceful shutdown of HTTP/2, which would keep the streams.
            channel.pipeline().firstContext().close();
            return false;
        }
        account.calls++;
        totalCalls.incrementAndGet();
        return true;
    }

    void onLogin(Channel channel) {
        Account account = account(channel);
        account.isLoggedIn = true;
        release(account);
    }

    private Account account(Channel channel) {
        Account known = channel.attr(ACCOUNT).get();
        if (known != null) {
            return known;
        }
        Account account = new Account();
        channel.attr(ACCOUNT).set(account);
        channel.closeFuture().addListener(_ -> releaseLater(channel, account));
        return account;
    }

    /// The calls of a closed connection stay on the heap until their password checks end.
    private void releaseLater(Channel channel, Account account) {
        if (account.calls > 0 && !channel.eventLoop().isShuttingDown()) {
            channel.eventLoop().schedule(() -> release(account), RELEASE_SECONDS, TimeUnit.SECONDS);
        }
    }

    private void release(Account account) {
        totalCalls.addAndGet(-account.calls);
        account.calls = 0;
    }

    private static Channel channel(HttpServerRequest request) {
        return ((ConnectionBase) request.connection()).channelHandlerContext().channel();
    }
}
