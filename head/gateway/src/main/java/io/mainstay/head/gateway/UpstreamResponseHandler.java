package io.mainstay.head.gateway;

import io.mainstay.gateway.filter.CircuitBreakerFilter;
import io.mainstay.gateway.filter.ResponseReplacedException;
import io.mainstay.gateway.http.HeaderFields;
import io.mainstay.head.gateway.http1.ResponseHead;
import io.mainstay.head.gateway.upstream.UpstreamChannel;
import io.mainstay.head.gateway.upstream.UpstreamFailure;
import io.mainstay.head.gateway.upstream.UpstreamFailure.Cause;
import io.netty.buffer.ByteBuf;

import org.jspecify.annotations.Nullable;

/// Relays a service's response to the client of a [ProxyExchange]. Responses that the gateway
/// generates itself do not pass through here.
final class UpstreamResponseHandler implements UpstreamDispatcher.ResponseHandler {

    private final ProxyExchange exchange;
    private final ResponseWriter writer;
    private final DownstreamClient client;
    private final GatewayResources resources;
    private @Nullable ResponseFilterChain filterChain;

    /// Whether the client has disconnected. The response is then only recorded for the idempotency
    /// filter.
    private boolean clientDisconnected;

    UpstreamResponseHandler(
            ProxyExchange exchange,
            ResponseWriter writer,
            DownstreamClient client,
            GatewayResources resources) {
        this.exchange = exchange;
        this.writer = writer;
        this.client = client;
        this.resources = resources;
    }

    @Override
    public void onInterim(ResponseHead interim) {
        writer.writeInterim(interim);
    }

    @Override
    public void onHead(ResponseHead head) {
        RouteContext routeContext = exchange.routeContext();
        if (routeContext == null) {
            return;
        }
        CircuitBreakerFilter breakerFilter = routeContext.route().breaker();
        if (breakerFilter != null && breakerFilter.statuses().contains(head.status())) {
            routeContext.abortUpstream();
            onFailure(
                    new UpstreamFailure(
                            Cause.BAD_RESPONSE, "responded with status " + head.status()));
            return;
        }
        exchange.discardRequestBody();
        ResponseFilterChain chain =
                new ResponseFilterChain(
                        writer, resources, routeContext.route(), routeContext.call());
        filterChain = chain;
        try {
            chain.onHead(head);
        } catch (ResponseReplacedException e) {
            routeContext.abortUpstream();
            exchange.respondLocally(e.replacement());
            return;
        }
        if (head.status() == 101) {
            UpstreamChannel channel = routeContext.upstream();
            if (channel != null) {
                channel.startTunnel();
                client.startTunnel(channel);
            }
        }
    }

    @Override
    public void onBody(ByteBuf chunk) {
        if (filterChain == null) {
            chunk.release();
            return;
        }
        filterChain.onBody(chunk);
        UpstreamChannel channel = exchange.upstream();
        if (!clientDisconnected && !client.isWritable() && channel != null) {
            channel.setAutoRead(false);
        }
    }

    @Override
    public void onComplete(HeaderFields trailers) {
        String error;
        try {
            error = filterChain == null ? "" : filterChain.onComplete(trailers);
        } catch (ResponseReplacedException e) {
            exchange.respondLocally(e.replacement());
            return;
        }
        if (error.isEmpty()) {
            exchange.complete(writer.status(), true);
        } else {
            boolean isOverload = filterChain != null && filterChain.isShortOfMemory();
            exchange.fail(new UpstreamFailure(isOverload ? Cause.SHED : Cause.BAD_RESPONSE, error));
        }
    }

    @Override
    public void onFailure(UpstreamFailure failure) {
        exchange.onUpstreamFailure(failure);
    }

    @Override
    public void onTruncated(UpstreamFailure failure) {
        if (filterChain != null) {
            filterChain.onTruncated();
        }
        // The client must not mistake a truncated response for a complete one.
        exchange.complete(writer.status(), false);
        if (!clientDisconnected) {
            client.abortResponse();
        }
    }

    @Override
    public void onReadComplete() {
        client.flush();
    }

    @Override
    public void onWritabilityChanged(boolean writable) {
        client.setAutoRead(writable);
    }

    /// Whether the idempotency filter records the response, even if the client disconnects.
    boolean isRecorded() {
        RouteContext routeContext = exchange.routeContext();
        return filterChain != null
                ? filterChain.isRecorded()
                : routeContext != null && routeContext.isRecorded();
    }

    /// Notes that the client has disconnected while the response is still needed.
    void onClientDisconnected() {
        clientDisconnected = true;
    }

    boolean isClientConnected() {
        return !clientDisconnected;
    }

    void close() {
        if (filterChain != null) {
            filterChain.close();
        }
    }
}
