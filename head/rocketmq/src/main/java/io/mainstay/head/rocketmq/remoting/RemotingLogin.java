package io.mainstay.head.rocketmq.remoting;

import io.mainstay.access.api.Principal;
import io.mainstay.head.base.AuthResult;
import io.mainstay.head.base.ClientLogin;
import io.mainstay.head.rocketmq.auth.AccessKeyLogin;
import io.mainstay.head.rocketmq.auth.RequestSignature;
import io.mainstay.head.rocketmq.wire.RemotingCodec;
import io.mainstay.head.rocketmq.wire.RemotingCommand;
import io.mainstay.head.tcp.TcpServer;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/// Authenticates the requests of one connection. Confined to its event loop.
///
/// A signature covers the body, so a producer's first request may exceed the input that a connection gets before its login. A few connections at a time may therefore send one large request, if it names an existing access key. They are closed unless it is valid and arrives in time.
final class RemotingLogin {
    static final int MAX_LARGE_REQUESTS = 4;

    private static final int SMALL_BYTES = 128 << 10;
    private static final int LARGE_BYTES = 5 << 20;
    private static final long LARGE_REQUEST_SECONDS = 10;
    private static final long RETRY_MS = 20;

    private final RemotingServices services;
    private final Channel channel;
    private final AccessKeyLogin login;
    private boolean isLoggedIn;
    private boolean hasLargeRequest;
    private boolean hasPermit;

    RemotingLogin(RemotingServices services, Channel channel) {
        this.services = services;
        this.channel = channel;
        login =
                new AccessKeyLogin(
                        services.authenticator(),
                        services.keys(),
                        new ClientLogin(
                                services.authenticator(),
                                channel.remoteAddress(),
                                TcpServer.tlsSession(channel)),
                        channel.eventLoop());
        isLoggedIn = login.checkFast(null) != null;
    }

    /// Whether the limits for clients that have not logged in are lifted.
    boolean isAdmitted() {
        return isLoggedIn || hasPermit;
    }

    /// @return `null` if the caller must use [#authenticate]
    @Nullable Principal checkFast(RemotingCommand request) {
        return login.checkFast(signatureOf(request));
    }

    CompletableFuture<AuthResult> authenticate(RemotingCommand request) {
        CompletableFuture<AuthResult> result = new CompletableFuture<>();
        login.authenticate(signatureOf(request), result::complete);
        return result;
    }

    private static @Nullable RequestSignature signatureOf(RemotingCommand request) {
        return RequestSignature.ofRemoting(
                request.version(), request.fields(), ByteBuffer.wrap(request.body()));
    }

    void onGranted() {
        isLoggedIn = true;
        releasePermit();
    }

    /// Whether the connection must close after a denial.
    boolean isOnProbation() {
        return hasLargeRequest && !isLoggedIn;
    }

    /// Decides whether the rest of a frame may be read.
    ///
    /// @return the header of the frame if it is rejected, otherwise `null`
    @Nullable RemotingCommand onIncompleteFrame(ByteBuf start, int frameBytes) {
        if (isLoggedIn || hasLargeRequest || frameBytes <= SMALL_BYTES) {
            return null;
        }
        RemotingCommand header = RemotingCodec.peekHeader(start);
        if (header == null) {
            return null;
        }
        hasLargeRequest = true;
        if (frameBytes > LARGE_BYTES
                || header.isResponse()
                || services.keys().find(header.text("AccessKey", "")) == null) {
            return header;
        }
        acquirePermit();
        return null;
    }

    private void acquirePermit() {
        if (isLoggedIn || !channel.isActive()) {
            return;
        }
        hasPermit = services.largeRequests().tryAcquire();
        if (!hasPermit) {
            channel.eventLoop().schedule(this::acquirePermit, RETRY_MS, TimeUnit.MILLISECONDS);
            return;
        }
        channel.closeFuture().addListener(_ -> releasePermit());
        channel.eventLoop()
                .schedule(this::closeUnlessLoggedIn, LARGE_REQUEST_SECONDS, TimeUnit.SECONDS);
        // The server's guard checks the admission on each flush.
        channel.eventLoop().execute(channel::flush);
    }

    private void closeUnlessLoggedIn() {
        if (!isLoggedIn) {
            channel.close();
        }
    }

    private void releasePermit() {
        if (hasPermit) {
            hasPermit = false;
            services.largeRequests().release();
        }
    }
}
