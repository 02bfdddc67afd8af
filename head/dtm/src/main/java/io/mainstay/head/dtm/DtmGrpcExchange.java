package io.mainstay.head.dtm;

import io.mainstay.access.api.Principal;
import io.vertx.core.Context;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpServerResponse;

import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;

/// One call to a method of dtm's gRPC service.
///
/// @param encoder encodes the response message
record DtmGrpcExchange(
        HttpServerRequest request,
        Principal principal,
        Function<Map<String, Object>, Buffer> encoder)
        implements DtmExchange {

    static final int INVALID_ARGUMENT = 3;
    static final int PERMISSION_DENIED = 7;
    static final int UNIMPLEMENTED = 12;
    static final int UNAVAILABLE = 14;
    static final int UNAUTHENTICATED = 16;
    private static final int INTERNAL = 13;

    @Override
    public BranchProtocol protocol() {
        return BranchProtocol.GRPC;
    }

    @Override
    public <T> Consumer<T> onLoop(Consumer<T> callback) {
        Context loop = Vertx.currentContext();
        return outcome -> loop.runOnContext(_ -> callback.accept(outcome));
    }

    @Override
    public void respond(Map<String, Object> value) {
        HttpServerResponse response = request.response();
        if (!response.ended() && !response.closed()) {
            response.putHeader("content-type", "application/grpc");
            response.putTrailer("grpc-status", "0");
            response.end(GrpcBranchCodec.frame(encoder.apply(value)));
        }
    }

    @Override
    public void respondWithError(int status, String result, String message) {
        sendError(
                request,
                switch (status) {
                    case 400 -> INVALID_ARGUMENT;
                    case 409 -> GrpcBranchCodec.ABORTED;
                    case 425 -> GrpcBranchCodec.FAILED_PRECONDITION;
                    case 503 -> UNAVAILABLE;
                    default -> INTERNAL;
                },
                message);
    }

    /// Responds with a gRPC status and no response message.
    static void sendError(HttpServerRequest request, int code, String message) {
        HttpServerResponse response = request.response();
        if (!response.ended() && !response.closed()) {
            response.putHeader("content-type", "application/grpc")
                    .putHeader("grpc-status", Integer.toString(code))
                    .putHeader("grpc-message", percentEncode(message))
                    .end();
        }
    }

    /// Percent-encodes everything except printable ASCII, as in `%C3%A4`.
    private static String percentEncode(String text) {
        StringBuilder out = new StringBuilder();
        for (byte each : text.getBytes(StandardCharsets.UTF_8)) {
            if (each >= ' ' && each <= '~' && each != '%') {
                out.append((char) each);
            } else {
                out.append("%%%02X".formatted(each));
            }
        }
        return out.toString();
    }
}
