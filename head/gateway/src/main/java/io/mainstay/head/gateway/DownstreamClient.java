package io.mainstay.head.gateway;

import io.mainstay.head.base.traffic.ClientTraffic;
import io.mainstay.head.gateway.upstream.UpstreamChannel;
import io.netty.util.concurrent.ScheduledFuture;

import org.jspecify.annotations.Nullable;

import java.security.cert.X509Certificate;

/// A client that has sent a request and waits for the response, over HTTP/1.1 or HTTP/2. Confined
/// to the client's event loop.
interface DownstreamClient {

    /// Returns the client's IP address.
    String address();

    /// Returns the counters of the client's connection.
    ClientTraffic traffic();

    /// Returns the host that the client sent the request to.
    String host();

    /// Returns the certificate presented on the connection, or `null` if there is none.
    @Nullable X509Certificate certificate();

    ScheduledFuture<?> schedule(long delayMs, Runnable task);

    /// Whether more can be written without buffering too much.
    boolean isWritable();

    /// Pauses or resumes reading the request.
    void setAutoRead(boolean enabled);

    /// Flushes the part of the response written so far.
    void flush();

    /// Flushes the upstream connection. If a read from the client is in progress, the flush waits
    /// until that read completes.
    void flushAfterRead(UpstreamChannel connection);

    /// Called when the response is complete.
    ///
    /// @param keepAlive whether another request may follow
    void onResponseComplete(boolean keepAlive);

    /// Aborts a partly written response, so that the client cannot mistake it for a complete one.
    void abortResponse();

    /// Switches to relaying raw bytes.
    void startTunnel(UpstreamChannel upstream);
}
