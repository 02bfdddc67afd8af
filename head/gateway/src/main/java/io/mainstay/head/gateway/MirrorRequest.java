package io.mainstay.head.gateway;

import io.mainstay.gateway.filter.TargetUrl;
import io.mainstay.gateway.http.GatewayRequest;
import io.mainstay.gateway.http.HeaderFields;
import io.mainstay.gateway.route.Route;
import io.mainstay.head.gateway.http1.ResponseHead;
import io.mainstay.head.gateway.upstream.UpstreamFailure;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.util.concurrent.ScheduledFuture;

import java.util.concurrent.atomic.AtomicInteger;

/// Sends a copy of a request to another service. The response is discarded, and the outcome never
/// affects the client.
final class MirrorRequest implements UpstreamDispatcher.ResponseHandler {

    /// Above this limit requests are not mirrored, so that a slow mirror service cannot exhaust
    /// memory.
    private static final int MAX_IN_FLIGHT = 500;

    private static final long TIMEOUT_MS = 30_000;

    private final AtomicInteger inFlight;
    private final RequestBodyBuffer body;
    private final ScheduledFuture<?> timer;
    private final UpstreamDispatcher dispatcher;
    private boolean finished;

    private MirrorRequest(
            GatewayRequest copy,
            RequestBodyBuffer body,
            Route route,
            TargetUrl target,
            DownstreamClient originalClient,
            GatewayResources resources,
            EventLoopResources loop) {
        this.inFlight = resources.mirrorsInFlight();
        this.body = body;
        this.timer = originalClient.schedule(TIMEOUT_MS, this::onTimeout);
        this.dispatcher =
                new UpstreamDispatcher(
                        new UpstreamDispatcher.Spec(
                                copy,
                                route,
                                route.balance(),
                                target,
                                "",
                                false,
                                true,
                                DeadlineHeaders.NONE,
                                true),
                        body,
                        resources,
                        loop,
                        new SubrequestClient(originalClient),
                        this);
    }

    /// @param request the request as the primary service receives it
    /// @param bytes the request body
    static void send(
            GatewayRequest request,
            byte[] bytes,
            Route route,
            TargetUrl target,
            DownstreamClient originalClient,
            GatewayResources resources,
            EventLoopResources loop) {
        if (resources.mirrorsInFlight().incrementAndGet() > MAX_IN_FLIGHT) {
            resources.mirrorsInFlight().decrementAndGet();
            return;
        }
        HeaderFields fields = request.fields().copy();
        fields.set("X-Shadow", "true");
        fields.remove("expect");
        if (bytes.length > 0) {
            fields.set("Content-Length", Integer.toString(bytes.length));
        }
        GatewayRequest copy =
                new GatewayRequest(
                        request.method(),
                        request.path(),
                        request.query(),
                        fields,
                        request.client(),
                        request.secure(),
                        request.port(),
                        request.nowMs());
        RequestBodyBuffer body = new RequestBodyBuffer(false, false, resources.bodies());
        if (bytes.length > 0 && !body.add(Unpooled.wrappedBuffer(bytes))) {
            body.discard();
            resources.mirrorsInFlight().decrementAndGet();
            return;
        }
        body.complete();
        new MirrorRequest(copy, body, route, target, originalClient, resources, loop)
                .dispatcher.dispatch();
    }

    private void onTimeout() {
        if (!finished) {
            dispatcher.abort();
            finish();
        }
    }

    private void finish() {
        if (!finished) {
            finished = true;
            timer.cancel(false);
            body.discard();
            inFlight.decrementAndGet();
        }
    }

    @Override
    public void onInterim(ResponseHead head) {
        // Ignored.
    }

    @Override
    public void onHead(ResponseHead head) {
        // Ignored; the body follows.
    }

    @Override
    public void onBody(ByteBuf chunk) {
        chunk.release();
    }

    @Override
    public void onComplete(HeaderFields trailers) {
        finish();
    }

    @Override
    public void onFailure(UpstreamFailure failure) {
        finish();
    }

    @Override
    public void onTruncated(UpstreamFailure failure) {
        finish();
    }

    @Override
    public void onReadComplete() {
        // Nothing to flush.
    }

    @Override
    public void onWritabilityChanged(boolean writable) {
        // The request is already complete.
    }
}
