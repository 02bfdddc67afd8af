package io.mainstay.head.gateway;

import io.mainstay.head.base.traffic.ClientTraffic;
import io.mainstay.head.gateway.upstream.UpstreamChannel;
import io.netty.util.concurrent.ScheduledFuture;

import org.jspecify.annotations.Nullable;

import java.security.cert.X509Certificate;

/// Stands in for the client in a request of the gateway's own, whose progress must not affect the
/// real connection.
record SubrequestClient(DownstreamClient originalClient) implements DownstreamClient {

    @Override
    public ClientTraffic traffic() {
        return ClientTraffic.UNTRACKED;
    }

    @Override
    public String address() {
        return originalClient.address();
    }

    @Override
    public String host() {
        return originalClient.host();
    }

    @Override
    public @Nullable X509Certificate certificate() {
        return originalClient.certificate();
    }

    @Override
    public ScheduledFuture<?> schedule(long delayMs, Runnable task) {
        return originalClient.schedule(delayMs, task);
    }

    @Override
    public boolean isWritable() {
        return true;
    }

    @Override
    public void setAutoRead(boolean enabled) {
        // The request is already complete.
    }

    @Override
    public void flush() {
        // Nothing to flush.
    }

    @Override
    public void flushAfterRead(UpstreamChannel connection) {
        connection.flush();
    }

    @Override
    public void onResponseComplete(boolean keepAlive) {
        // A subrequest does not affect the real client.
    }

    @Override
    public void abortResponse() {
        // A subrequest does not affect the real client.
    }

    @Override
    public void startTunnel(UpstreamChannel target) {
        target.abort();
    }
}
