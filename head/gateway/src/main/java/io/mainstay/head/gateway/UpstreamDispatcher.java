package io.mainstay.head.gateway;

import io.mainstay.gateway.filter.HedgeFilter;
import io.mainstay.gateway.filter.RetryFilter;
import io.mainstay.gateway.filter.TargetUrl;
import io.mainstay.gateway.http.HeaderFields;
import io.mainstay.gateway.http.GatewayRequest;
import io.mainstay.gateway.route.Route;
import io.mainstay.gateway.route.WorstCaseLatency;
import io.mainstay.head.gateway.http1.ResponseHead;
import io.mainstay.head.gateway.upstream.BackendInstance;
import io.mainstay.head.gateway.upstream.UpstreamFailure;
import io.mainstay.head.gateway.upstream.UpstreamFailure.Cause;
import io.mainstay.head.gateway.upstream.UpstreamChannel;
import io.netty.buffer.ByteBuf;

import org.jspecify.annotations.Nullable;

import java.util.HashSet;
import java.util.Set;

/// Brings one request to an instance of its service: to the next one if nothing of it was sent, once more over a fresh connection if a used one closed, and again as
/// the route's retries say. The receiver hears of the attempt that counts only.
final class UpstreamDispatcher {

    private static final Set<String> IDEMPOTENT =
            Set.of("GET", "HEAD", "OPTIONS", "PUT", "DELETE", "TRACE");

    /// Takes the answer, or hears that there is none.
    interface ResponseHandler {
        void onInterim(ResponseHead head);

        void onHead(ResponseHead head);

        void onBody(ByteBuf chunk);

        void onComplete(HeaderFields trailers);

        /// The answer has not begun, and nothing can be done any more.
        void onFailure(UpstreamFailure failure);

        /// The answer breaks off.
        void onTruncated(UpstreamFailure failure);

        void onReadComplete();

        void onWritabilityChanged(boolean writable);
    }

    /// @param host what the service sees as `Host`; empty: its own address
    /// @param upgrade whether the connection shall become a WebSocket
    /// @param hasHopByHopHeaders whether the request has fields that end with the client's
    ///     connection
    /// @param remainingMs for an answer to begin; [DeadlineHeaders#NONE]: for ever
    /// @param callerRetries whether somebody before this gateway sends the request again if it
    ///     fails
    record Spec(
            GatewayRequest request,
            Route route,
            TargetUrl url,
            String host,
            boolean upgrade,
            boolean hasHopByHopHeaders,
            long remainingMs,
            boolean callerRetries) {

        /// gRPC needs HTTP/2 on the whole way.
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

    /// The second instance that is asked at the same time.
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

    /// Whether the same request twice does what one does.
    static boolean isIdempotent(String method) {
        return IDEMPOTENT.contains(method);
    }

    /// The instance that was asked last; empty: none was.
    String instance() {
        return attempt == null ? "" : attempt.backend().toString();
    }

    /// Whether a service may have heard of the request.
    boolean hasSent() {
        return sent;
    }

    /// Its connection; `null`: there is none at this moment.
    @Nullable UpstreamChannel upstream() {
        return attempt == null ? null : attempt.connection();
    }

    void dispatch() {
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
                resources.balancer().choose(spec.url, spec.route.balance(), spec.request, tried);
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

    /// Asks another instance beside the one that lets the client wait.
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
        if (!resources.balancer().hasUntried(spec.url, spec.route.balance(), excluded)) {
            return;
        }
        BackendInstance other =
                resources.balancer().choose(spec.url, spec.route.balance(), spec.request, excluded);
        if (other != null && spec.route.metrics().retryBudget().tryWithdraw()) {
            spec.route.metrics().onRetry();
            parallelAttempt = first;
            dispatch(other, false);
        }
    }

    /// Whether the other one of two goes on when `last` has ended without an answer that counts.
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

    /// Whether the share of requests that may be sent again is not used up.
    private boolean trySpendRetryBudget() {
        return spec.route.retryPercent() == 0 || spec.route.metrics().retryBudget().tryWithdraw();
    }

    private void scheduleRetry(RetryFilter retry, BackendInstance last) {
        retries++;
        spec.route.metrics().onRetry();
        tried.add(last);
        if (!resources.balancer().hasUntried(spec.url, spec.route.balance(), tried)) {
            // All were tried: from the beginning.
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

    /// No answer of `last` has begun, and none will.
    void onAttemptFailed(UpstreamFailure failure, UpstreamAttempt last) {
        RetryFilter retry = spec.route.retry();
        boolean stale = last.isStale();
        if (!stale) {
            last.backend().recordFailure(failure.cause().isBeforeSending(), resources.clock().nanoTime());
        }
        if (continueWithOtherAttempt(last)) {
            return;
        }
        if (stale && !reconnected && isIdempotent(spec.request.method()) && body.isReplayable()) {
            // The service closed it while the request was under way to it.
            reconnected = true;
            dispatch(last.backend(), true);
            return;
        }
        if (failure.cause().isBeforeSending()
                && attempts < WorstCaseLatency.MAX_CONNECT_ATTEMPTS
                && spec.url.scheme().equals("lb")) {
            tried.add(last.backend());
            if (resources.balancer().hasUntried(spec.url, spec.route.balance(), tried)) {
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

    /// The client is gone, or another answer takes the place of this one.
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

    /// An instance has taken a connection: the request goes to it.
    void onConnected(UpstreamChannel channel) {
        sent = true;
        long elapsedMs = (resources.clock().nanoTime() - startNanos) / 1_000_000;
        DeadlineHeaders.writeHeaders(
                spec.request.fields(),
                spec.remainingMs == DeadlineHeaders.NONE ? DeadlineHeaders.NONE : spec.remainingMs - elapsedMs,
                // An instance that took no connection has heard nothing.
                1 + retries + (parallelAttempt == null ? 0 : 1));
        channel.sendHead(
                spec.request,
                new UpstreamChannel.SendOptions(
                        spec.host, body.isChunked(), spec.upgrade, spec.hasHopByHopHeaders));
        body.sendTo(channel);
        client.setAutoRead(true);
        client.flushAfterRead(channel);
    }

    /// Whether the answer of `from` counts. Otherwise another attempt goes on.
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

    /// The answer that counts has ended.
    void onResponseComplete() {
        finished = true;
    }
}
