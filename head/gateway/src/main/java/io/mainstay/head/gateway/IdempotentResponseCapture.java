package io.mainstay.head.gateway;

import io.mainstay.common.memory.MemoryPool;
import io.mainstay.gateway.filter.DirectResponse;
import io.mainstay.gateway.filter.IdempotencyRecorder;
import io.mainstay.gateway.http.GatewayResponse;
import io.mainstay.gateway.http.HeaderFields;
import io.mainstay.gateway.route.Route;
import io.netty.buffer.ByteBuf;

import org.jspecify.annotations.Nullable;

/// Records the response to a request with an idempotency key, so that a retry gets the same
/// response. Records a gateway error instead if the response is unusable or too large to store.
final class IdempotentResponseCapture {

    private final IdempotencyRecorder recorder;
    private final Route route;
    private final MemoryPool bodies;
    private @Nullable ResponseCopy stored;

    IdempotentResponseCapture(IdempotencyRecorder recorder, Route route, MemoryPool bodies) {
        this.bodies = bodies;
        this.recorder = recorder;
        this.route = route;
    }

    /// Starts to copy a streamed response, whose head has passed the filters.
    void onHead(GatewayResponse response) {
        stored =
                new ResponseCopy(
                        response.status(),
                        response.fields().copy(),
                        new BodyAggregator(
                                IdempotencyRecorder.MAX_BODY_BYTES,
                                new BodyMemory(bodies, 2, IdempotencyRecorder.MAX_BODY_BYTES)));
    }

    /// Copies a chunk without consuming it.
    void onBody(ByteBuf chunk) {
        if (stored != null) {
            stored.body().add(chunk);
        }
    }

    /// Records the streamed response.
    void onComplete() {
        if (stored != null) {
            recordResponse(
                    stored.status(),
                    stored.fields(),
                    stored.body().isTooLong() ? null : stored.body().bytes());
        }
    }

    /// @param body the body, or `null` if it was too large
    void recordResponse(int status, HeaderFields fields, byte @Nullable [] body) {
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

    /// Records the response that a filter sent instead. The service has processed the request.
    void onReplaced(DirectResponse replacement) {
        if (replacement.body().length > IdempotencyRecorder.MAX_BODY_BYTES) {
            recordResponse(replacement.status(), replacement.fields(), null);
        } else {
            recorder.onGatewayError(true, replacement);
        }
    }

    /// Records that the response could not be edited.
    void onBadResponse(String error) {
        recorder.onGatewayError(
                true, GatewayErrors.of(502, "bad-answer", "The service " + error, route.id()));
    }

    /// Records that the service closed the connection early.
    void onTruncated() {
        recorder.onGatewayError(
                true,
                GatewayErrors.of(
                        502,
                        "connection-closed",
                        "The service closed the connection in the middle of its response",
                        route.id()));
    }

    void close() {
        if (stored != null) {
            stored.body().close();
        }
    }
}
