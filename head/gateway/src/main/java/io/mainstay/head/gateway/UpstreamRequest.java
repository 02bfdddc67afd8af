package io.mainstay.head.gateway;

import io.mainstay.gateway.filter.FilterContext;
import io.mainstay.gateway.filter.FilterLookups;
import io.mainstay.gateway.filter.InstanceSelection;
import io.mainstay.gateway.filter.TargetUrl;
import io.mainstay.gateway.http.GatewayRequest;
import io.mainstay.gateway.http.HeaderFields;
import io.mainstay.gateway.route.Route;
import io.mainstay.gateway.route.Router;
import io.mainstay.head.gateway.http1.RequestHead;

import org.jspecify.annotations.Nullable;

import java.util.List;

/// Prepares a request for its service: sets the target and the forwarding headers, computes the
/// timeout, and sends a duplicate to the route's mirror service, if it has one. A request can be
/// prepared several times, once for each route that it passes through.
final class UpstreamRequest {

    private final DownstreamClient client;
    private final GatewayResources resources;
    private final EventLoopResources loop;
    private final RequestHead head;
    private final GatewayRequest request;
    private final Router router;
    private final RequestBodyBuffer body;

    /// The path that the client requested.
    private final String originalPath;

    private final long callerTimeoutMs;
    private final boolean callerRetries;

    /// The forwarding headers before this gateway added to them; saved only if a fallback can
    /// follow.
    private @Nullable HeaderFields savedForwarded;

    /// @param request the request as received; filters modify it afterwards
    UpstreamRequest(
            DownstreamClient client,
            GatewayResources resources,
            EventLoopResources loop,
            RequestHead head,
            GatewayRequest request,
            Router router,
            RequestBodyBuffer body) {
        this.client = client;
        this.resources = resources;
        this.loop = loop;
        this.head = head;
        this.request = request;
        this.router = router;
        this.body = body;
        this.originalPath = request.path();
        this.callerTimeoutMs = DeadlineHeaders.callerTimeoutMs(request);
        this.callerRetries = DeadlineHeaders.isRetry(request);
    }

    FilterLookups lookups(Route route, FilterContext call) {
        return new ExchangeLookups(client, resources, loop, router, route, call);
    }

    String originalPath() {
        return originalPath;
    }

    /// Returns the time in milliseconds left for the response to start, or [DeadlineHeaders#NONE].
    long timeoutMs(Route route, long elapsedNanos) {
        return Math.max(
                0, DeadlineHeaders.remainingMs(callerTimeoutMs, route, elapsedNanos / 1_000_000));
    }

    /// Rewrites the request for the service, and mirrors it if the route says so.
    ///
    /// @return a dispatcher that is not started yet
    UpstreamDispatcher prepare(
            TargetUrl url,
            Route route,
            FilterContext call,
            long timeoutMs,
            UpstreamDispatcher.ResponseHandler handler) {
        if (call.target() != null) {
            // A filter chose the complete URL.
            int queryStart = url.path().indexOf('?');
            String path = queryStart < 0 ? url.path() : url.path().substring(0, queryStart);
            request.path(path.isEmpty() ? "/" : path);
            request.query(url.query());
        }
        String host = call.preservesHost() ? request.host() : "";
        savedForwarded = route.breaker() == null ? null : ForwardedHeaders.save(request.fields());
        ForwardedHeaders.write(request, router, router.forwardedHeaders(), client);
        request.fields().remove("host");
        mirror(route, call);
        List<InstanceSelection> selections = call.selections();
        return new UpstreamDispatcher(
                new UpstreamDispatcher.Spec(
                        request,
                        route,
                        selections == null
                                ? route.balance()
                                : route.balance().withSelections(selections),
                        url,
                        host,
                        head.upgrade(),
                        head.hasHopByHopHeaders(),
                        timeoutMs,
                        callerRetries),
                body,
                resources,
                loop,
                client,
                handler);
    }

    /// Undoes [ForwardedHeaders#write], so that a fallback counts this gateway as one hop only.
    void restoreForwardedHeaders() {
        if (savedForwarded != null) {
            ForwardedHeaders.restore(request.fields(), savedForwarded);
            savedForwarded = null;
        }
    }

    private void mirror(Route route, FilterContext call) {
        TargetUrl mirrorUrl = call.mirrorTarget();
        byte[] bytes = mirrorUrl == null ? null : call.body().bytes(Integer.MAX_VALUE).join();
        if (mirrorUrl != null && bytes != null) {
            MirrorRequest.send(request, bytes, route, mirrorUrl, client, resources, loop);
        }
    }
}
