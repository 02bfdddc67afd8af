package io.mainstay.head.gateway;

import io.mainstay.gateway.filter.CacheKey;
import io.mainstay.gateway.filter.CircuitBreakerFilter;
import io.mainstay.gateway.filter.DirectResponse;
import io.mainstay.gateway.filter.FilterContext;
import io.mainstay.gateway.filter.IdempotencyRecorder;
import io.mainstay.gateway.filter.RequestSize;
import io.mainstay.gateway.filter.ResponseReplacedException;
import io.mainstay.gateway.filter.RetryFilter;
import io.mainstay.gateway.filter.StaticFilesFilter;
import io.mainstay.gateway.filter.TargetUrl;
import io.mainstay.gateway.http.GatewayRequest;
import io.mainstay.gateway.http.GatewayResponse;
import io.mainstay.gateway.http.HeaderFields;
import io.mainstay.gateway.plan.RouteDefinition;
import io.mainstay.gateway.route.CorsPolicy;
import io.mainstay.gateway.route.Route;
import io.mainstay.gateway.route.Router;
import io.mainstay.head.base.traffic.FlowCounter;
import io.mainstay.head.base.traffic.FlowKind;
import io.mainstay.head.gateway.CircuitBreakerRegistry.CircuitBreaker;
import io.mainstay.head.gateway.http1.RequestHead;
import io.mainstay.head.gateway.http1.RequestTargetValidator;
import io.mainstay.head.gateway.upstream.UpstreamChannel;
import io.mainstay.head.gateway.upstream.UpstreamFailure;
import io.mainstay.head.gateway.upstream.UpstreamFailure.Cause;
import io.netty.buffer.ByteBuf;

import org.jspecify.annotations.Nullable;

/// Handles one request from its request line and headers to the end of its response. Selects the
/// route, runs the request and response filters, and responds locally when no service does.
///
/// Confined to the client's event loop, which also runs the upstream connections.
final class ProxyExchange implements RequestFilterChain.Listener {

    /// Stops a route that forwards to itself from looping forever.
    private static final int MAX_FORWARDS = 5;

    private final DownstreamClient client;
    private final GatewayResources resources;
    private final RequestHead head;
    private final GatewayRequest request;
    private final Router router;

    /// The CORS rule for the path that the client sent. It still applies after a forward or
    /// fallback.
    private final @Nullable CorsPolicy globalCors;

    /// `null` if no route has a cache.
    private final @Nullable CacheKey cacheKey;

    private final RequestBodyBuffer body;
    private final UpstreamRequest upstreamRequest;
    private final long startNanos;
    private final ResponseWriter writer;
    private final UpstreamResponseHandler responseHandler;
    private @Nullable RouteContext routeContext;
    private @Nullable StaticFileSender fileSender;
    private int forwards;
    private long bodyBytes;
    private boolean finished;

    /// Whether the service of an earlier route may have received the request.
    private boolean sentOnEarlierRoute;

    ProxyExchange(
            DownstreamClient client,
            ResponseWriter writer,
            GatewayResources resources,
            EventLoopResources loop,
            RequestHead head,
            GatewayRequest request) {
        this.client = client;
        this.resources = resources;
        this.head = head;
        this.request = request;
        this.router = resources.gateway().router();
        this.globalCors = router.cors().find(request);
        this.body = new RequestBodyBuffer(head.length() < 0, true, resources.bodies());
        this.upstreamRequest =
                new UpstreamRequest(client, resources, loop, head, request, router, body);
        request.certificate(ClientCertificateResolver.fromRequest(request, client, router));
        this.cacheKey = router.hasCache() ? new CacheKey(request) : null;
        this.startNanos = resources.clock().nanoTime();
        this.writer = writer;
        this.responseHandler = new UpstreamResponseHandler(this, writer, client, resources);
    }

    void start() {
        client.traffic().onRequest();
        resources.requestsInFlight().incrementAndGet();
        selectRoute(null);
    }

    /// @param failure the reason for falling back to this route, or `null` if it is not a fallback
    private void selectRoute(@Nullable String failure) {
        Route route = router.route(request, resources.balancer()::isRegistered);
        if (route == null) {
            respondWithoutRoute();
            return;
        }
        RouteContext previous = routeContext;
        IdempotencyRecorder recorder = previous == null ? null : previous.takeRecorder();
        if (previous != null) {
            previous.close(failure == null ? 200 : 503, elapsedNanos());
        }
        FilterContext call =
                new FilterContext(
                        request,
                        route.id(),
                        resources.filterServices(),
                        new BufferedRequestBody(body, request, writer, client, head.length() != 0));
        if (failure != null) {
            call.failure(failure);
        }
        call.recorder(recorder);
        if (route.hasCustomFilter()) {
            call.lookups(upstreamRequest.lookups(route, call));
        }
        RouteContext next = new RouteContext(route, call);
        routeContext = next;
        if (failure == null
                && router.shedding()
                        .shouldShed(route.priority(), resources.requestsInFlight().get())) {
            UpstreamFailure shed =
                    new UpstreamFailure(Cause.SHED, "was not called: the gateway is overloaded");
            onUpstreamFailure(shed);
            return;
        }
        CorsPolicy cors = route.cors() != null ? route.cors() : globalCors;
        DirectResponse localResponse =
                cors == null ? null : cors.check(request, call.extraResponseHeaders());
        if (localResponse == null) {
            new RequestFilterChain(route.filters(), call, client, this).run();
        } else {
            onRequestFiltered(next, localResponse);
        }
    }

    private void respondWithoutRoute() {
        DirectResponse preflight =
                globalCors != null
                                && router.cors().appliesWithoutRoute()
                                && CorsPolicy.isPreflight(request)
                        ? globalCors.check(request, new HeaderFields())
                        : null;
        respondLocally(
                preflight != null
                        ? preflight
                        : GatewayErrors.noRoute(request.method(), request.path()));
    }

    @Override
    public boolean isActive(FilterContext call) {
        return !finished && routeContext != null && call.equals(routeContext.call());
    }

    @Override
    public void onRequestFiltered(FilterContext call, @Nullable DirectResponse localResponse) {
        RouteContext current = routeContext;
        if (current != null) {
            onRequestFiltered(current, localResponse);
        }
    }

    private void onRequestFiltered(RouteContext current, @Nullable DirectResponse localResponse) {
        FilterContext call = current.call();
        if (localResponse != null) {
            call.extraResponseHeaders().forEach(localResponse.fields()::add);
            respondLocally(localResponse);
            return;
        }
        TargetUrl url = call.target() == null ? current.route().uri() : call.target();
        if (cacheKey != null) {
            cacheKey.addRoute(call, url);
            call.cacheKey(cacheKey);
        }
        if (url.scheme().equals("no") && current.route().files() == null) {
            respondLocally(filteredEmptyResponse(current));
        } else if (url.scheme().equals("forward")) {
            forward(url.path(), call.failure());
        } else if (hasDotSegment(call)) {
            respondLocally(
                    GatewayErrors.of(
                            400,
                            "bad-request",
                            "Rewritten path contains a '.' or '..' segment",
                            current.route().id()));
        } else {
            send(current, url);
        }
    }

    /// A filter can turn part of a segment into `..`. The client's own path is checked on arrival.
    private boolean hasDotSegment(FilterContext call) {
        TargetUrl target = call.target();
        String path = target == null ? request.path() : target.path().split("\\?", 2)[0];
        return !path.equals(head.path()) && RequestTargetValidator.findDotSegment(path) != null;
    }

    /// `no://op` stands for a service that responds with an empty 200, so response filters apply.
    private static DirectResponse filteredEmptyResponse(RouteContext current) {
        GatewayResponse response = new GatewayResponse(200, new HeaderFields());
        try {
            ResponseFilterChain.filter(current.route(), current.call(), response);
        } catch (ResponseReplacedException e) {
            return e.replacement();
        }
        return new DirectResponse(response.status(), response.fields(), new byte[0]);
    }

    private void forward(String path, @Nullable String failure) {
        if (++forwards > MAX_FORWARDS) {
            fail(new UpstreamFailure(Cause.LOOP, "is part of a forwarding loop"));
            return;
        }
        if (!path.equals("/") && !path.isEmpty()) {
            request.path(path);
        }
        request.clearVariables();
        selectRoute(failure);
    }

    private void send(RouteContext current, TargetUrl url) {
        Route route = current.route();
        FilterContext call = current.call();
        if (route.cache() != null
                && CacheResponder.serveFromCache(writer, resources, route, call)) {
            complete(writer.status(), true);
            return;
        }
        if (route.files() instanceof StaticFilesFilter files && url.scheme().equals("no")) {
            fileSender =
                    new StaticFileSender(this, responseHandler, client, resources, call, files);
            fileSender.start();
            return;
        }
        if (call.hasRecorder() && resources.bodies().isOverdrawn()) {
            fail(
                    new UpstreamFailure(
                            Cause.SHED,
                            "was not called: the gateway has no memory to store its response"));
            return;
        }
        if (mayRepeat(route) && !body.reserveForRetry(head.length())) {
            rejectBody();
            return;
        }
        CircuitBreakerFilter breakerFilter = route.breaker();
        if (breakerFilter != null) {
            CircuitBreaker breaker = resources.breakers().breakerFor(breakerFilter);
            if (!breaker.tryAcquire()) {
                fallBack(
                        breakerFilter,
                        new UpstreamFailure(
                                Cause.OPEN_CIRCUIT,
                                "was not called: its circuit breaker is open after too many failures"));
                return;
            }
            current.setBreaker(breaker);
        }
        long timeoutMs = upstreamRequest.timeoutMs(route, elapsedNanos());
        if (timeoutMs < DeadlineHeaders.NONE) {
            current.setTimer(client.schedule(timeoutMs, () -> onTimeout(current, timeoutMs)));
        }
        UpstreamDispatcher next =
                upstreamRequest.prepare(url, route, call, timeoutMs, responseHandler);
        current.setDispatcher(next);
        next.dispatch();
    }

    /// Whether the route may send the request again, as a retry or to its fallback.
    private boolean mayRepeat(Route route) {
        return head.length() != 0
                && ((route.retry() instanceof RetryFilter retry
                                && retry.isRetryable(request.method()))
                        || (route.breaker() instanceof CircuitBreakerFilter breaker
                                && breaker.fallbackPath(request.variables()) != null));
    }

    /// Ends the exchange, because there is no memory for its request body.
    void rejectBody() {
        if (finished) {
            return;
        }
        if (writer.hasStarted()) {
            client.abortResponse();
            onClientDisconnected();
            return;
        }
        if (routeContext != null) {
            routeContext.abortUpstream();
        }
        respondLocally(
                GatewayErrors.of(
                        503,
                        Cause.SHED.code(),
                        "The gateway has no memory for the request body now",
                        routeContext == null ? null : routeContext.route().id()));
    }

    private void onTimeout(RouteContext current, long timeoutMs) {
        UpstreamDispatcher dispatcher = current.dispatcher();
        if (!finished && dispatcher != null && !writer.hasStarted()) {
            dispatcher.abort();
            onUpstreamFailure(
                    new UpstreamFailure(
                            Cause.TIMEOUT, "did not respond within " + timeoutMs + " ms"));
        }
    }

    /// Accepts a chunk of the request body and takes ownership of it.
    void onRequestBody(ByteBuf chunk) {
        if (finished) {
            chunk.release();
            return;
        }
        bodyBytes += chunk.readableBytes();
        RequestSize size = routeContext == null ? null : routeContext.route().size();
        if (routeContext != null
                && size != null
                && bodyBytes > size.maxBytes()
                && !writer.hasStarted()) {
            chunk.release();
            routeContext.abortUpstream();
            respondLocally(size.tooLarge(bodyBytes));
            return;
        }
        if (!body.add(chunk) && routeContext != null && !writer.hasStarted()) {
            rejectBody();
            return;
        }
        UpstreamChannel channel = upstream();
        if (body.isFull() || (channel != null && !channel.isWritable())) {
            client.setAutoRead(false);
        }
    }

    /// Returns the upstream connection, or `null` if there is none right now.
    @Nullable UpstreamChannel upstream() {
        return routeContext == null ? null : routeContext.upstream();
    }

    /// Returns the current route's context, or `null` if no route is selected yet.
    @Nullable RouteContext routeContext() {
        return routeContext;
    }

    void onRequestEnd() {
        if (!finished) {
            body.complete();
        }
    }

    /// Releases the request body. It is not needed for a retry once the response has started.
    void discardRequestBody() {
        body.discard();
    }

    /// Applies the client's backpressure to the upstream connection.
    void onClientWritabilityChanged(boolean writable) {
        UpstreamChannel channel = upstream();
        if (channel != null) {
            channel.setAutoRead(writable);
        } else if (fileSender != null) {
            fileSender.resume();
        }
    }

    /// Handles a final upstream failure by using the route's fallback, if it has one.
    void onUpstreamFailure(UpstreamFailure failure) {
        CircuitBreakerFilter breakerFilter =
                routeContext == null ? null : routeContext.route().breaker();
        if (breakerFilter != null) {
            fallBack(breakerFilter, failure);
        } else {
            fail(failure);
        }
    }

    private void fallBack(CircuitBreakerFilter breakerFilter, UpstreamFailure failure) {
        RouteContext failed = routeContext;
        if (failed != null) {
            failed.recordResult(false);
        }
        String path = breakerFilter.fallbackPath(request.variables());
        if (path == null || !body.isReplayable() || forwards == MAX_FORWARDS) {
            fail(failure);
            return;
        }
        if (failed != null) {
            failed.cancelTimer();
            sentOnEarlierRoute |= failed.hasSent();
        }
        request.path(path);
        request.clearVariables();
        request.host(client.host());
        upstreamRequest.restoreForwardedHeaders();
        forwards++;
        selectRoute(failure.cause().code() + ": " + failure.message());
    }

    void fail(UpstreamFailure failure) {
        RouteContext current = routeContext;
        if (current != null && CacheResponder.serveStale(writer, resources, current)) {
            complete(writer.status(), true);
            return;
        }
        if (current != null) {
            resources.failures().log(current, failure);
        }
        respondLocally(GatewayErrors.of(failure, router, current == null ? null : current.route()));
    }

    /// Sends a response that the gateway generated itself.
    void respondLocally(DirectResponse localResponse) {
        recordLocalResponse(localResponse);
        writer.writeLocal(localResponse);
        complete(localResponse.status(), true);
    }

    /// Reports to the idempotency filter that no service responded.
    private void recordLocalResponse(DirectResponse localResponse) {
        RouteContext current = routeContext;
        IdempotencyRecorder recorder = current == null ? null : current.takeRecorder();
        if (current != null && recorder != null) {
            recorder.onGatewayError(sentOnEarlierRoute || current.hasSent(), localResponse);
        }
    }

    private long elapsedNanos() {
        return resources.clock().nanoTime() - startNanos;
    }

    private void countResponse(int status) {
        if (status >= 400) {
            client.traffic().onError();
        }
        if (routeContext != null) {
            RouteDefinition route = routeContext.route().definition();
            FlowCounter flow =
                    client.traffic()
                            .flowFrom(
                                    route.id(),
                                    FlowKind.ROUTE,
                                    routeContext.route().balance().namespace(),
                                    route.uri());
            flow.add(1);
            if (status >= 500) {
                flow.addError();
            }
        }
    }

    /// @param delivered whether the client received the complete response
    void complete(int status, boolean delivered) {
        if (finished) {
            return;
        }
        resources
                .accessLog()
                .log(
                        client.address(),
                        request.method(),
                        upstreamRequest.originalPath(),
                        status,
                        elapsedNanos(),
                        routeContext == null ? "" : routeContext.route().id(),
                        routeContext == null ? "" : routeContext.instance());
        countResponse(status);
        finished = true;
        resources.requestsInFlight().decrementAndGet();
        if (routeContext != null) {
            routeContext.recordResult(delivered);
            routeContext.close(status, elapsedNanos());
        }
        body.discard();
        responseHandler.close();
        if (delivered && responseHandler.isClientConnected()) {
            client.onResponseComplete(writer.isKeepAlive());
        }
    }

    /// Called when the client has closed its connection.
    void onClientDisconnected() {
        if (!finished && responseHandler.isRecorded()) {
            // The client will repeat the request and must then find its outcome, so keep reading.
            responseHandler.onClientDisconnected();
            onClientWritabilityChanged(true);
        } else if (!finished) {
            finished = true;
            recordLocalResponse(GatewayErrors.of(499, "client-gone", "Client disconnected", null));
            resources.requestsInFlight().decrementAndGet();
            responseHandler.close();
            if (routeContext != null) {
                routeContext.abort();
                routeContext.close(writer.hasStarted() ? writer.status() : 0, elapsedNanos());
            }
            body.discard();
        }
    }
}
