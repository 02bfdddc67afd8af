package io.mainstay.head.gateway;

import io.mainstay.gateway.filter.CacheFilter;
import io.mainstay.gateway.filter.CacheKey;
import io.mainstay.gateway.filter.CompressFilter;
import io.mainstay.gateway.filter.FilterContext;
import io.mainstay.gateway.filter.IdempotencyRecorder;
import io.mainstay.gateway.filter.ResponseBodyFilter;
import io.mainstay.gateway.filter.RouteFilter;
import io.mainstay.gateway.http.GatewayResponse;
import io.mainstay.gateway.http.HeaderFields;
import io.mainstay.gateway.route.Route;
import io.mainstay.head.gateway.ResponseBodyEditor.UnreadableBodyException;
import io.mainstay.head.gateway.ResponseCache.CachedResponse;
import io.mainstay.head.gateway.http1.HopByHopHeaders;
import io.mainstay.head.gateway.http1.ResponseHead;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.PooledByteBufAllocator;
import io.netty.buffer.Unpooled;

import org.jspecify.annotations.Nullable;

import java.util.List;

/// Runs a service's response through the route's filters. The body is streamed, unless a filter
/// needs all of it. Must be closed when the exchange ends.
final class ResponseFilterChain implements AutoCloseable {

    /// A copy of the response for the cache or the idempotency filter, collected while it streams
    /// to the client.
    private record ResponseCopy(int status, HeaderFields fields, BodyAggregator onBody) {}

    private final ResponseWriter writer;
    private final ResponseCache cache;
    private final Route route;
    private final FilterContext call;
    private final @Nullable IdempotencyRecorder recorder;
    private List<ResponseBodyFilter> changes = List.of();
    private @Nullable GatewayResponse heldResponse;
    private @Nullable BodyAggregator bodyToEdit;
    private @Nullable ResponseCopy cacheCopy;
    private @Nullable ResponseCopy stored;
    private @Nullable GzipEncoder gzip;

    ResponseFilterChain(
            ResponseWriter writer, ResponseCache cache, Route route, FilterContext call) {
        this.writer = writer;
        this.cache = cache;
        this.route = route;
        this.call = call;
        this.recorder = call.takeRecorder();
    }

    /// Responds from the cache if it has a fresh entry. Returns whether it responded.
    static boolean serveFromCache(
            ResponseWriter writer, ResponseCache cache, Route route, FilterContext call) {
        CacheFilter filter = route.cache();
        if (filter == null
                || !CacheFilter.isCacheableRequest(call.request())
                || CacheFilter.requestsRevalidation(call.request())) {
            return false;
        }
        return serveFromCache(writer, cache, route, call, filter, filter.ttlMs());
    }

    /// Responds with the last good response, if the route serves stale entries when its service
    /// fails. Returns whether it responded.
    static boolean serveStale(
            ResponseWriter writer, ResponseCache cache, RouteContext routeContext) {
        CacheFilter filter = routeContext.route().cache();
        return filter != null
                && filter.staleMs() > 0
                && !writer.hasStarted()
                && CacheFilter.isCacheableRequest(routeContext.call().request())
                && serveFromCache(
                        writer,
                        cache,
                        routeContext.route(),
                        routeContext.call(),
                        filter,
                        filter.ttlMs() + filter.staleMs());
    }

    private static boolean serveFromCache(
            ResponseWriter writer,
            ResponseCache cache,
            Route route,
            FilterContext call,
            CacheFilter filter,
            long maxAgeMs) {
        CacheKey key = call.cacheKey();
        CachedResponse stored = key == null ? null : cache.find(route.id(), key, maxAgeMs);
        if (stored == null) {
            return false;
        }
        GatewayResponse response = stored.response();
        // The cache holds the service's body, since a change may depend on the request.
        byte[] body = stored.body();
        List<ResponseBodyFilter> changes = ResponseBodyEditor.select(route.bodyFilters(), response);
        if (body.length > 0 && !changes.isEmpty()) {
            try {
                body = ResponseBodyEditor.edit(changes, call, response, body);
            } catch (UnreadableBodyException e) {
                return false;
            }
        }
        filter.setMaxAge(response, cache.ageMs(stored));
        try (ResponseFilterChain chain = new ResponseFilterChain(writer, cache, route, call)) {
            chain.applyFilters(response);
            chain.writeFull(response, body);
        }
        return true;
    }

    /// Whether the idempotency filter waits for the response.
    boolean isRecorded() {
        return recorder != null;
    }

    void onHead(ResponseHead upstreamHead) {
        GatewayResponse response =
                new GatewayResponse(upstreamHead.status(), upstreamHead.fields());
        if (upstreamHead.hasHopByHopHeaders()) {
            HopByHopHeaders.remove(response.fields());
        }
        CacheFilter filter = route.cache();
        if (filter != null
                && CacheFilter.isCacheableRequest(call.request())
                && CacheFilter.isCacheableResponse(response)) {
            response.fields().remove("content-length");
            cacheCopy =
                    new ResponseCopy(
                            response.status(),
                            response.fields().copy(),
                            new BodyAggregator(filter.maxBytes()));
            filter.setMaxAge(response, 0);
        }
        if (!route.bodyFilters().isEmpty() && upstreamHead.length() != 0) {
            changes = ResponseBodyEditor.select(route.bodyFilters(), response);
            if (!changes.isEmpty()) {
                heldResponse = response;
                bodyToEdit = new BodyAggregator(ResponseBodyEditor.MAX_BYTES);
                return;
            }
        }
        applyFilters(response);
        if (recorder != null) {
            stored =
                    new ResponseCopy(
                            response.status(),
                            response.fields().copy(),
                            new BodyAggregator(IdempotencyRecorder.MAX_BODY_BYTES));
        }
        CompressFilter compressFilter = route.compress();
        if (compressFilter != null
                && compressFilter.shouldCompress(call.request(), response, upstreamHead.length())) {
            response.fields().add("Vary", "Accept-Encoding");
            if (CompressFilter.acceptsGzip(call.request())) {
                CompressFilter.markCompressed(response);
                gzip = new GzipEncoder(PooledByteBufAllocator.DEFAULT, upstreamHead.length() < 0);
                writer.writeHead(
                        response,
                        new ResponseHead(
                                upstreamHead.status(),
                                upstreamHead.fields(),
                                ResponseHead.CHUNKED,
                                upstreamHead.keepAlive(),
                                upstreamHead.hasHopByHopHeaders()));
                return;
            }
        }
        writer.writeHead(response, upstreamHead);
    }

    private void applyFilters(GatewayResponse response) {
        filter(route, call, response);
    }

    /// Applies a route's filters to the head of a response.
    static void filter(Route route, FilterContext call, GatewayResponse response) {
        call.extraResponseHeaders().forEach(response.fields()::add);
        List<RouteFilter> filters = route.filters();
        for (int i = filters.size() - 1; i >= 0; i--) {
            filters.get(i).after(call, response);
        }
    }

    void onBody(ByteBuf chunk) {
        if (cacheCopy != null) {
            cacheCopy.onBody.add(chunk);
        }
        if (stored != null) {
            stored.onBody.add(chunk);
        }
        if (bodyToEdit != null) {
            bodyToEdit.add(chunk);
            chunk.release();
        } else if (gzip != null) {
            ByteBuf compressed = gzip.compress(chunk);
            if (compressed.isReadable()) {
                writer.writeBody(compressed);
            } else {
                compressed.release();
            }
        } else {
            writer.writeBody(chunk);
        }
    }

    /// @return the error message if the response is unusable, or else an empty string
    String onComplete(HeaderFields trailers) {
        ResponseCopy copy = cacheCopy;
        CacheFilter filter = route.cache();
        CacheKey key = call.cacheKey();
        if (copy != null && filter != null && key != null && !copy.onBody.isTooLong()) {
            cache.put(route.id(), filter, key, copy.status, copy.fields, copy.onBody.bytes());
        }
        GatewayResponse response = heldResponse;
        if (response != null && bodyToEdit != null) {
            byte[] bytes = bodyToEdit.isTooLong() ? null : bodyToEdit.bytes();
            if (bytes == null) {
                return recordBadResponse(ResponseBodyEditor.TOO_LARGE);
            }
            try {
                bytes = ResponseBodyEditor.edit(changes, call, response, bytes);
            } catch (UnreadableBodyException e) {
                return recordBadResponse(String.valueOf(e.getMessage()));
            }
            applyFilters(response);
            writeFull(response, bytes);
            return "";
        }
        if (gzip != null) {
            writer.writeBody(gzip.finish());
        }
        if (stored != null) {
            recordResponse(
                    stored.status,
                    stored.fields,
                    stored.onBody.isTooLong() ? null : stored.onBody.bytes());
        }
        writer.finish(trailers);
        return "";
    }

    private String recordBadResponse(String error) {
        if (recorder != null) {
            recorder.onGatewayError(
                    true, GatewayErrors.of(502, "bad-answer", "The service " + error, route.id()));
        }
        return error;
    }

    /// Writes a complete response, compressed if the route says so.
    private void writeFull(GatewayResponse response, byte[] body) {
        recordResponse(response.status(), response.fields(), body);
        CompressFilter compressFilter = route.compress();
        byte[] sent = body;
        if (compressFilter != null
                && compressFilter.shouldCompress(call.request(), response, body.length)) {
            response.fields().add("Vary", "Accept-Encoding");
            if (CompressFilter.acceptsGzip(call.request())) {
                CompressFilter.markCompressed(response);
                sent = compress(body);
            }
        }
        writer.writeFull(response, sent);
    }

    private static byte[] compress(byte[] body) {
        try (GzipEncoder gzip = new GzipEncoder(PooledByteBufAllocator.DEFAULT, false)) {
            BodyAggregator all = new BodyAggregator(Integer.MAX_VALUE);
            for (ByteBuf part :
                    List.of(gzip.compress(Unpooled.wrappedBuffer(body)), gzip.finish())) {
                all.add(part);
                part.release();
            }
            return all.bytes();
        }
    }

    /// @param body the body, or `null` if it was too large
    private void recordResponse(int status, HeaderFields fields, byte @Nullable [] body) {
        if (recorder == null) {
            return;
        }
        if (body != null && body.length <= IdempotencyRecorder.MAX_BODY_BYTES) {
            HeaderFields headers = fields.copy();
            headers.remove("content-length");
            recorder.onServiceResponse(status, headers, body);
        } else {
            recorder.onGatewayError(
                    true,
                    GatewayErrors.of(
                            409,
                            "answer-not-kept",
                            "The first request with this idempotency key received status "
                                    + status
                                    + ", but its response body was too large to store",
                            route.id()));
        }
    }

    /// Handles a truncated response, whose outcome is unknown.
    void onTruncated() {
        if (recorder != null) {
            recorder.onGatewayError(
                    true,
                    GatewayErrors.of(
                            502,
                            "connection-closed",
                            "The service closed the connection in the middle of its response",
                            route.id()));
        }
    }

    @Override
    public void close() {
        if (gzip != null) {
            gzip.close();
            gzip = null;
        }
    }
}
