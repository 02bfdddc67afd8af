package io.mainstay.head.gateway;

import io.mainstay.head.gateway.upstream.UpstreamChannel;
import io.netty.util.concurrent.ScheduledFuture;

import org.jspecify.annotations.Nullable;

import java.security.cert.X509Certificate;

/// Who has sent a request and waits for its answer, over whatever protocol. On its event loop only.
interface DownstreamClient {

    /// Its address in text.
    String address();

    /// What it called this gateway.
    String host();

    /// What its connection has shown; `null`: no certificate.
    @Nullable X509Certificate certificate();

    ScheduledFuture<?> schedule(long delayMs, Runnable task);

    /// Whether it takes more without filling the memory.
    boolean isWritable();

    /// Stops or goes on to read the request.
    void setAutoRead(boolean enabled);

    /// Sends what was written of the answer.
    void flush();

    /// Sends what was written to a service, together with what is read of the request at this moment, if something is.
    void flushAfterRead(UpstreamChannel connection);

    /// The answer is complete.
    ///
    /// @param keepAlive whether another request may follow
    void onResponseComplete(boolean keepAlive);

    /// Breaks off within an answer, so that nobody takes it for a whole one.
    void abortResponse();

    /// From now on bytes pass as they are.
    void startTunnel(UpstreamChannel upstream);
}
