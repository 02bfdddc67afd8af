package io.mainstay.head.gateway;

import io.mainstay.common.Check;
import io.mainstay.common.memory.MemoryPool;
import io.mainstay.gateway.filter.DirectResponse;
import io.mainstay.gateway.filter.ForwardAuthFilter;
import io.mainstay.gateway.filter.ForwardAuthFilter.Decision;
import io.mainstay.gateway.http.GatewayRequest;
import io.mainstay.gateway.http.HeaderFields;
import io.mainstay.gateway.route.ForwardedHeaderPolicy;
import io.mainstay.gateway.route.Route;
import io.mainstay.head.gateway.http1.ResponseHead;
import io.mainstay.head.gateway.upstream.UpstreamFailure;
import io.netty.buffer.ByteBuf;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Asks the service of a `ForwardAuth` filter about one request. It uses the gateway's upstream
/// connections, and with them the policy for outgoing calls. Confined to the client's event loop.
final class ForwardAuthRequest implements UpstreamDispatcher.ResponseHandler {

    /// A denial with a larger body is relayed without it.
    private static final int MAX_BODY_BYTES = 16 << 10;

    /// Parts are never removed, so services are hashed to this many.
    private static final int MAX_POOL_PARTS = 251;

    private static final List<String> DENIAL_HEADERS =
            List.of(
                    "Cache-Control",
                    "Content-Encoding",
                    "Content-Type",
                    "Location",
                    "Retry-After",
                    "Set-Cookie",
                    "WWW-Authenticate");
    private static final Pattern MAX_AGE = Pattern.compile("(?i)max-age=(\\d{1,9})");

    private final ForwardAuthFilter filter;
    private final ExchangeLookups exchange;
    private final String cacheKey;
    private final long startNanos;
    private final CompletableFuture<Decision> decision = new CompletableFuture<>();
    private final BodyAggregator body = new BodyAggregator(MAX_BODY_BYTES);
    private @Nullable ResponseHead head;

    private ForwardAuthRequest(
            ForwardAuthFilter filter, ExchangeLookups exchange, String cacheKey) {
        this.filter = filter;
        this.exchange = exchange;
        this.cacheKey = cacheKey;
        this.startNanos = exchange.resources().clock().nanoTime();
    }

    static CompletableFuture<Decision> decide(ForwardAuthFilter filter, ExchangeLookups exchange) {
        GatewayRequest subrequest = subrequest(filter, exchange);
        String key = "";
        if (filter.ttlMs() > 0) {
            key = ForwardAuthCache.keyOf(filter, subrequest.fields());
            HeaderFields cached = exchange.resources().lookups().authCache().find(key);
            if (cached != null) {
                return CompletableFuture.completedFuture(new Decision.Admitted(cached, List.of()));
            }
        }
        ForwardAuthRequest request = new ForwardAuthRequest(filter, exchange, key);
        request.send(subrequest);
        return request.decision;
    }

    private static GatewayRequest subrequest(ForwardAuthFilter filter, ExchangeLookups exchange) {
        GatewayRequest original = exchange.call().request();
        HeaderFields fields = copy(original.fields(), filter.requestHeaders());
        String path = filter.uri().path().split("\\?", 2)[0];
        GatewayRequest subrequest =
                new GatewayRequest(
                        "GET",
                        path.isEmpty() ? "/" : path,
                        filter.uri().query(),
                        fields,
                        original.client(),
                        original.secure(),
                        original.port(),
                        original.nowMs());
        if (filter.describesRequest()) {
            subrequest.certificate(original.certificate());
            ForwardedHeaders.save(original.fields()).forEach(fields::add);
            ForwardedHeaders.write(
                    subrequest,
                    exchange.router(),
                    ForwardedHeaderPolicy.DEFAULT,
                    exchange.client());
            // It has the client's port, which would make a cache entry for each connection.
            fields.remove("forwarded");
            fields.add("X-Forwarded-Method", original.method());
            fields.add("X-Forwarded-Uri", original.originalTarget());
        }
        return subrequest;
    }

    private static HeaderFields copy(HeaderFields source, List<String> names) {
        HeaderFields copy = new HeaderFields();
        names.forEach(name -> source.all(name).forEach(value -> copy.add(name, value)));
        return copy;
    }

    private void send(GatewayRequest subrequest) {
        long bytes = (long) MAX_BODY_BYTES + subrequest.fields().wireBytes();
        // Each service has its own part, so that a hung one leaves room for the others and for
        // scripts.
        MemoryPool pool = exchange.resources().lookups().memory();
        MemoryPool part =
                pool.partOf(
                        "auth-"
                                + Math.floorMod(
                                        Objects.hash(
                                                filter.namespace(),
                                                filter.uri().host(),
                                                filter.uri().port()),
                                        MAX_POOL_PARTS));
        if (pool.isOverdrawn() || !part.tryAdd(bytes, 0)) {
            fail("was not called: the pool gateway-filters is full");
            return;
        }
        // Leaves time for another instance if one does not accept the connection.
        int connectMs = (int) Math.max(1, filter.timeoutMs() / 2);
        Route route = exchange.route().forSubrequest(filter.uri(), filter.namespace(), connectMs);
        RequestBodyBuffer noBody =
                new RequestBodyBuffer(false, true, exchange.resources().bodies());
        noBody.complete();
        UpstreamDispatcher dispatcher =
                new UpstreamDispatcher(
                        new UpstreamDispatcher.Spec(
                                subrequest,
                                route,
                                route.balance(),
                                filter.uri(),
                                "",
                                false,
                                false,
                                filter.timeoutMs(),
                                false),
                        noBody,
                        exchange.resources(),
                        exchange.loop(),
                        new SubrequestClient(exchange.client()),
                        this);
        var timer =
                exchange.client()
                        .schedule(
                                filter.timeoutMs(),
                                () -> fail("did not respond within " + filter.timeoutMs() + " ms"));
        var _ =
                decision.thenRun(
                        () -> {
                            part.release(bytes);
                            timer.cancel(false);
                            dispatcher.abort();
                        });
        dispatcher.dispatch();
    }

    @Override
    public void onHead(ResponseHead received) {
        head = received;
        if (received.status() < 200 || received.status() >= 500) {
            fail("responded with status " + received.status());
        }
    }

    @Override
    public void onBody(ByteBuf chunk) {
        body.add(chunk);
        chunk.release();
    }

    @Override
    public void onComplete(HeaderFields trailers) {
        ResponseHead response = Check.present(head, "A response has no head");
        if (response.status() / 100 != 2) {
            HeaderFields relayed = copy(response.fields(), DENIAL_HEADERS);
            if (body.isTooLong()) {
                relayed.remove("content-encoding");
            }
            decision.complete(
                    new Decision.Denied(
                            new DirectResponse(response.status(), relayed, body.bytes())));
            return;
        }
        HeaderFields identity = copy(response.fields(), filter.responseHeaders());
        List<String> cookies =
                filter.relaysCookies() ? response.fields().all("set-cookie") : List.of();
        long ttlMs = ttlMs(response.fields());
        if (ttlMs > 0 && cookies.isEmpty()) {
            exchange.resources()
                    .lookups()
                    .authCache()
                    .put(cacheKey, identity, startNanos + ttlMs * 1_000_000);
        }
        decision.complete(new Decision.Admitted(identity, cookies));
    }

    /// The service can shorten the filter's TTL, for example for a token that is about to expire.
    private long ttlMs(HeaderFields fields) {
        long ttlMs = filter.ttlMs();
        for (String directive : fields.listValues("cache-control")) {
            Matcher maxAge = MAX_AGE.matcher(directive);
            if (maxAge.matches()) {
                ttlMs = Math.min(ttlMs, Long.parseLong(maxAge.group(1)) * 1_000);
            } else if (directive.equalsIgnoreCase("no-store")
                    || directive.equalsIgnoreCase("no-cache")) {
                return 0;
            }
        }
        return ttlMs;
    }

    @Override
    public void onFailure(UpstreamFailure failure) {
        fail("failed: " + failure.cause().code());
    }

    @Override
    public void onTruncated(UpstreamFailure failure) {
        onFailure(failure);
    }

    private void fail(String reason) {
        decision.complete(
                new Decision.Denied(
                        GatewayErrors.of(
                                503,
                                "auth-unavailable",
                                "The authentication service " + reason,
                                exchange.route().id())));
    }

    @Override
    public void onInterim(ResponseHead interim) {
        // Only the final status counts.
    }

    @Override
    public void onReadComplete() {
        // Nothing to flush.
    }

    @Override
    public void onWritabilityChanged(boolean writable) {
        // The request has no body.
    }
}
