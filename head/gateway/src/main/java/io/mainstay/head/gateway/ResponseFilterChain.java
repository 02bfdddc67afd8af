package io.mainstay.head.gateway;

import io.mainstay.common.memory.MemoryPool;
import io.mainstay.gateway.filter.CacheFilter;
import io.mainstay.gateway.filter.CacheKey;
import io.mainstay.gateway.filter.CompressFilter;
import io.mainstay.gateway.filter.FilterContext;
import io.mainstay.gateway.filter.IdempotencyRecorder;
import io.mainstay.gateway.filter.ResponseBodyFilter;
import io.mainstay.gateway.filter.ResponseReplacedException;
import io.mainstay.gateway.filter.RouteFilter;
import io.mainstay.gateway.http.GatewayResponse;
import io.mainstay.gateway.http.HeaderFields;
import io.mainstay.gateway.route.Route;
import io.mainstay.head.gateway.ResponseBodyEditor.UnreadableBodyException;
import io.mainstay.head.gateway.http1.HopByHopHeaders;
import io.mainstay.head.gateway.http1.ResponseHead;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.PooledByteBufAllocator;

import org.jspecify.annotations.Nullable;

import java.util.List;

/// Runs a service's response through the route's filters. The body is streamed, unless a filter
/// needs all of it. Must be closed when the exchange ends.
final class ResponseFilterChain implements AutoCloseable {

    /// The growing buffer and its exact copy.
    private static final int CACHED_COPIES = 3;

    /// Also the result, and a text that an edit decodes.
    private static final int EDITED_COPIES = 4;

    private final ResponseWriter writer;
    private final MemoryPool bodies;
    private final ResponseCache cache;
    private final Route route;
    private final FilterContext call;

    /// `null` unless the idempotency filter waits for the response.
    private final @Nullable IdempotentResponseCapture capture;

    private List<ResponseBodyFilter> changes = List.of();
    private @Nullable GatewayResponse heldResponse;
    private @Nullable BodyAggregator bodyToEdit;
    private @Nullable ResponseCopy cacheCopy;
    private @Nullable GzipEncoder gzip;

    ResponseFilterChain(
            ResponseWriter writer, GatewayResources resources, Route route, FilterContext call) {
        this.writer = writer;
        this.cache = resources.cache();
        this.bodies = resources.bodies();
        this.route = route;
        this.call = call;
        IdempotencyRecorder recorder = call.takeRecorder();
        this.capture =
                recorder == null ? null : new IdempotentResponseCapture(recorder, route, bodies);
    }

    /// Whether the idempotency filter waits for the response.
    boolean isRecorded() {
        return capture != null;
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
                            new BodyAggregator(
                                    filter.maxBytes(), new BodyMemory(bodies, CACHED_COPIES)));
            filter.setMaxAge(response, 0);
        }
        if (!route.bodyFilters().isEmpty() && upstreamHead.length() != 0) {
            changes = ResponseBodyEditor.select(route.bodyFilters(), response);
            if (!changes.isEmpty()) {
                heldResponse = response;
                bodyToEdit =
                        new BodyAggregator(
                                ResponseBodyEditor.MAX_BYTES,
                                new BodyMemory(
                                        bodies,
                                        EDITED_COPIES,
                                        capture == null ? 0 : IdempotencyRecorder.MAX_BODY_BYTES));
                bodyToEdit.reserve(upstreamHead.length());
                return;
            }
        }
        applyFilters(response);
        if (capture != null) {
            capture.onHead(response);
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

    void applyFilters(GatewayResponse response) {
        try {
            filter(route, call, response);
        } catch (ResponseReplacedException e) {
            if (capture != null) {
                capture.onReplaced(e.replacement());
            }
            throw e;
        }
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
            cacheCopy.body().add(chunk);
        }
        if (capture != null) {
            capture.onBody(chunk);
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
        if (copy != null && filter != null && key != null && !copy.body().isTooLong()) {
            cache.put(route.id(), filter, key, copy.status(), copy.fields(), copy.body().bytes());
        }
        GatewayResponse response = heldResponse;
        if (response != null && bodyToEdit != null) {
            byte[] bytes = bodyToEdit.isTooLong() ? null : bodyToEdit.bytes();
            if (bytes == null) {
                return recordBadResponse(
                        isShortOfMemory()
                                ? ResponseBodyEditor.NO_MEMORY
                                : ResponseBodyEditor.TOO_LARGE);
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
        if (capture != null) {
            capture.onComplete();
        }
        writer.finish(trailers);
        return "";
    }

    boolean isShortOfMemory() {
        return bodyToEdit != null && bodyToEdit.isShortOfMemory();
    }

    private String recordBadResponse(String error) {
        if (capture != null) {
            capture.onBadResponse(error);
        }
        return error;
    }

    /// Writes a complete response, compressed if the route says so.
    void writeFull(GatewayResponse response, byte[] body) {
        if (capture != null) {
            capture.recordResponse(response.status(), response.fields(), body);
        }
        CompressFilter compressFilter = route.compress();
        byte[] sent = body;
        if (compressFilter != null
                && compressFilter.shouldCompress(call.request(), response, body.length)) {
            response.fields().add("Vary", "Accept-Encoding");
            if (CompressFilter.acceptsGzip(call.request())) {
                CompressFilter.markCompressed(response);
                sent = GzipEncoder.compressAll(body);
            }
        }
        writer.writeFull(response, sent);
    }

    /// Handles a truncated response, whose outcome is unknown.
    void onTruncated() {
        if (capture != null) {
            capture.onTruncated();
        }
    }

    @Override
    public void close() {
        if (bodyToEdit != null) {
            bodyToEdit.close();
        }
        if (cacheCopy != null) {
            cacheCopy.body().close();
        }
        if (capture != null) {
            capture.close();
        }
        if (gzip != null) {
            gzip.close();
            gzip = null;
        }
    }
}
