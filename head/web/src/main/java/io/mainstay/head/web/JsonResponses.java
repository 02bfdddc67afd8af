package io.mainstay.head.web;

import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpServerResponse;

import tools.jackson.databind.json.JsonMapper;

/// Sends JSON responses with headers that prevent caching and execution in a browser. Call only on
/// the request's event loop.
public final class JsonResponses {

    private static final JsonMapper MAPPER = JsonMapper.builder().build();

    private JsonResponses() {}

    /// Sends a response. Does nothing if one was already sent or the client has disconnected.
    ///
    /// @param value strings, numbers, booleans, records, and maps and lists of them
    public static void send(HttpServerRequest request, int status, Object value) {
        send(request, status, MAPPER, value);
    }

    /// Like the other `send`, with the caller's JSON settings. The value must not change afterwards;
    /// see [ResponseStreams].
    public static void send(
            HttpServerRequest request, int status, JsonMapper mapper, Object value) {
        HttpServerResponse response = request.response();
        if (response.ended() || response.closed()) {
            return;
        }
        response.setStatusCode(status)
                .putHeader("Content-Type", "application/json")
                .putHeader("Cache-Control", "no-store")
                .putHeader("X-Content-Type-Options", "nosniff")
                .putHeader("Content-Security-Policy", "default-src 'none'");
        ResponseStreams.send(request, out -> mapper.writeValue(out, value));
    }

    public static String toJson(Object value) {
        return MAPPER.writeValueAsString(value);
    }
}
