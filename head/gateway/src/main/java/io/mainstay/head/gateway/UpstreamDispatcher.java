package io.mainstay.head.gateway;

import io.mainstay.common.Result;
import io.mainstay.gateway.filter.HedgeFilter;
import io.mainstay.gateway.filter.LoadBalancingPolicy;
import io.mainstay.gateway.filter.RetryFilter;
import io.mainstay.gateway.filter.TargetUrl;
import io.mainstay.gateway.http.GatewayRequest;
import io.mainstay.gateway.http.HeaderFields;
import io.mainstay.gateway.route.Route;
import io.mainstay.gateway.route.WorstCaseLatency;
import io.mainstay.head.gateway.http1.ResponseHead;
import io.mainstay.head.gateway.upstream.BackendInstance;
import io.mainstay.head.gateway.upstream.UpstreamChannel;
import io.mainstay.head.gateway.upstream.UpstreamFailure;
import io.mainstay.head.gateway.upstream.UpstreamFailure.Cause;
import io.netty.buffer.ByteBuf;

import org.jspecify.annotations.Nullable;

import java.util.HashSet;
import java.util.Set;

/// Sends one request to an instance of its service.
///
/// If nothing was sent, the dispatcher fails over to the next instance. If a reused connection
/// closed, it resends once on a new connection. It also retries as the route's retry policy
/// specifies. The handler sees only the attempt whose outcome is final.
final class UpstreamDispatcher {

    private static final Set<String> IDEMPOTENT =
            Set.of("GET", "HEAD", "OPTIONS", "PUT", "DELETE", "TRACE");

    /// Receives the response, or the failure.
    interface ResponseHandler {
        void onInterim(ResponseHead head);

        void onHead(ResponseHead head);

        void onBody(ByteBuf chunk);

        void onComplete(HeaderFields trailers);

        /// Called when the response has not started and no further attempt is possible.
        void onFailure(UpstreamFailure failure);

        /// Called when the response breaks off.
        void onTruncated(UpstreamFailure failure);

        void onReadComplete();

        void onWritabilityChanged(boolean writable);
    }

    /// @param balance the route's policy, with the request's selection of instances
    /// @param host the `Host` header for the service, or empty for the instance's own address
    /// @param upgrade whether to upgrade the connection to a WebSocket
    /// @param hasHopByHopHeaders whether the request has hop-by-hop headers
    /// @param remainingMs the time left for the response to start, or [DeadlineHeaders#NONE]
    /// @param callerRetries whether a caller in front of this gateway retries the request if it
    ///     fails
    record Spec(
            GatewayRequest request,
            Route route,
            LoadBalancingPolicy balance,
            TargetUrl url,
            String host,
            boolean upgrade,
            boolean hasHopByHopHeaders,
            long remainingMs,
            boolean callerRetries) {

        /// gRPC needs HTTP/2 end to end.
        boolean isGrpc() {
            String type = request.fields().first("content-type");
            return type != null && type.startsWith("application/grpc");
        }
    }

    private final Spec spec;
    private final RequestBodyBuffer body;
    private final GatewayResources resources;
    private final EventLoopResources loop;
    private final DownstreamClient client;
    private final ResponseHandler handler;
    private final Set<BackendInstance> tried = new HashSet<>(4);
    private final long startNanos;
    private @Nullable UpstreamAttempt attempt;

    /// The other attempt in flight while the request is hedged.
    private @Nullable UpstreamAttempt parallelAttempt;

    private int attempts;
    private int retries;
    private boolean sent;
    private boolean reconnected;
    private boolean finished;

    UpstreamDispatcher(
            Spec spec,
            RequestBodyBuffer body,
            GatewayResources resources,
            EventLoopResources loop,
            DownstreamClient client,
            ResponseHandler handler) {
        this.spec = spec;
        this.body = body;
        this.resources = resources;
        this.loop = loop;
        this.client = client;
        this.handler = handler;
        this.startNanos = resources.clock().nanoTime();
    }

    static boolean isIdempotent(String method) {
        return IDEMPOTENT.contains(method);
    }

    /// Returns the instance tried last, or an empty string if there was none.
    String instance() {
        return attempt == null ? "" : attempt.backend().toString();
    }

    /// Whether a service may have received the request.
    boolean hasSent() {
        return sent;
    }

    /// Returns the current attempt's connection, or `null` if there is none right now.
    @Nullable UpstreamChannel upstream() {
        return attempt == null ? null : attempt.connection();
    }

    void dispatch() {
        var loading = resources.balancer().load(spec.url, spec.balance);
        if (loading == null) {
            dispatchToKnownService();
        } else {
            var _ = loading.thenAccept(result -> client.schedule(0, () -> onLoaded(result)));
        }
    }

    private void onLoaded(Result<Result.Empty> result) {
        if (finished) {
            return;
        }
        if (result.isApplied()) {
            dispatchToKnownService();
        } else {
            fail(new UpstreamFailure(Cause.REGISTRY, "cannot be looked up in the registry"));
        }
    }

    private void dispatchToKnownService() {
        Route route = spec.route;
        HedgeFilter hedge = route.hedge();
        if (attempts == 0 && (hedge != null || route.retryPercent() > 0)) {
            route.metrics()
                    .retryBudget()
                    .deposit(
                            route.retryPercent() > 0 || hedge == null
                                    ? route.retryPercent()
                                    : hedge.percent());
        }
        if (attempts == 0 && hedge != null && IDEMPOTENT.contains(spec.request.method())) {
            client.schedule(hedge.afterMs(), this::sendHedgedRequest);
        }
        BackendInstance next =
                resources.balancer().choose(spec.url, spec.balance, spec.request, tried);
        if (next == null) {
            fail(new UpstreamFailure(Cause.NO_INSTANCE, "has no instance with status UP"));
        } else {
            dispatch(next, false);
        }
    }

    private void dispatch(BackendInstance backend, boolean newConnection) {
        attempts++;
        UpstreamAttempt next = new UpstreamAttempt(backend, this, body, handler);
        attempt = next;
        next.start(spec.route.responseTimeoutMs(), client);
        BackendInstance target = backend.withClientCertificate(spec.route.certificate());
        if (spec.isGrpc()) {
            loop.pool().acquireStream(target, spec.route.connectTimeoutMs(), next);
        } else {
            loop.pool().acquire(target, newConnection, spec.route.connectTimeoutMs(), next);
        }
    }

    /// Sends the request to a second instance while the first has not responded yet.
    private void sendHedgedRequest() {
        UpstreamAttempt first = attempt;
        if (finished
                || parallelAttempt != null
                || first == null
                || first.hasEnded()
                || first.hasResponded()
                || !body.isEmpty()) {
            return;
        }
        Set<BackendInstance> excluded = new HashSet<>(tried);
        excluded.add(first.backend());
        if (!resources.balancer().hasUntried(spec.url, spec.balance, excluded)) {
            return;
        }
        BackendInstance other =
                resources.balancer().choose(spec.url, spec.balance, spec.request, excluded);
        if (other != null && spec.route.metrics().retryBudget().tryWithdraw()) {
            spec.route.metrics().onRetry();
            parallelAttempt = first;
            dispatch(other, false);
        }
    }

    /// Makes the other hedged attempt the current one after `last` ended without a usable response.
    /// Returns whether that attempt is still in flight.
    private boolean continueWithOtherAttempt(UpstreamAttempt last) {
        UpstreamAttempt other = last.equals(attempt) ? parallelAttempt : attempt;
        parallelAttempt = null;
        if (other == null || other.equals(last) || other.hasEnded()) {
            return false;
        }
        attempt = other;
        return true;
    }

    private boolean canRetry(RetryFilter retry) {
        return !spec.callerRetries
                && retries < retry.retries()
                && retry.isRetryable(spec.request.method())
                && body.isReplayable();
    }

    /// Takes one retry from the route's retry budget. Returns `false` if the budget is used up.
    private boolean trySpendRetryBudget() {
        return spec.route.retryPercent() == 0 || spec.route.metrics().retryBudget().tryWithdraw();
    }

    private void scheduleRetry(RetryFilter retry, BackendInstance last) {
        retries++;
        spec.route.metrics().onRetry();
        tried.add(last);
        if (!resources.balancer().hasUntried(spec.url, spec.balance, tried)) {
            // All instances were tried, so start over.
            tried.clear();
        }
        long backoffMs = retry.backoffMs(retries, loop.random().nextDouble());
        if (backoffMs == 0) {
            dispatch();
        } else {
            client.schedule(
                    backoffMs,
                    () -> {
                        if (!finished) {
                            dispatch();
                        }
                    });
        }
    }

    /// Handles an attempt that failed before its response started.
    void onAttemptFailed(UpstreamFailure failure, UpstreamAttempt last) {
        RetryFilter retry = spec.route.retry();
        boolean stale = last.isStale();
        if (!stale) {
            last.backend()
                    .recordFailure(failure.cause().isBeforeSending(), resources.clock().nanoTime());
        }
        if (continueWithOtherAttempt(last)) {
            return;
        }
        if (stale && !reconnected && isIdempotent(spec.request.method()) && body.isReplayable()) {
            // The service closed the reused connection while the request was in flight.
            reconnected = true;
            dispatch(last.backend(), true);
            return;
        }
        if (failure.cause().isBeforeSending()
                && attempts < WorstCaseLatency.MAX_CONNECT_ATTEMPTS
                && spec.url.scheme().equals("lb")) {
            tried.add(last.backend());
            if (resources.balancer().hasUntried(spec.url, spec.balance, tried)) {
                dispatch();
                return;
            }
        }
        if (retry != null
                && retry.isRetryableFailure(!failure.cause().isBeforeSending())
                && canRetry(retry)
                && trySpendRetryBudget()) {
            scheduleRetry(retry, last.backend());
        } else {
            fail(failure);
        }
    }

    private void fail(UpstreamFailure failure) {
        finished = true;
        handler.onFailure(failure);
    }

    /// Aborts all attempts, because the client disconnected or another response replaces this one.
    void abort() {
        if (!finished) {
            finished = true;
            if (attempt != null) {
                attempt.abort();
            }
            if (parallelAttempt != null) {
                parallelAttempt.abort();
            }
        }
    }

    /// Sends the request once an instance has accepted the connection.
    void onConnected(UpstreamChannel channel) {
        sent = true;
        long elapsedMs = (resources.clock().nanoTime() - startNanos) / 1_000_000;
        DeadlineHeaders.writeHeaders(
                spec.request.fields(),
                spec.remainingMs == DeadlineHeaders.NONE
                        ? DeadlineHeaders.NONE
                        : spec.remainingMs - elapsedMs,
                // Failed connects do not count as attempts, since those instances received nothing.
                1 + retries + (parallelAttempt == null ? 0 : 1));
        channel.sendHead(
                spec.request,
                new UpstreamChannel.SendOptions(
                        spec.host, body.isChunked(), spec.upgrade, spec.hasHopByHopHeaders));
        body.sendTo(channel);
        client.setAutoRead(true);
        client.flushAfterRead(channel);
    }

    /// Returns whether the response of `from` is the final one. If not, another attempt continues.
    boolean acceptResponse(UpstreamAttempt from, ResponseHead head) {
        RetryFilter retry = spec.route.retry();
        if (retry != null
                && retry.isRetryable(head.status())
                && canRetry(retry)
                && (parallelAttempt != null || trySpendRetryBudget())) {
            from.abort();
            if (!continueWithOtherAttempt(from)) {
                scheduleRetry(retry, from.backend());
            }
            return false;
        }
        UpstreamAttempt slower = from.equals(attempt) ? parallelAttempt : attempt;
        parallelAttempt = null;
        attempt = from;
        if (slower != null) {
            slower.abort();
        }
        return true;
    }

    /// Called when the final response has ended.
    void onResponseComplete() {
        finished = true;
    }
}
