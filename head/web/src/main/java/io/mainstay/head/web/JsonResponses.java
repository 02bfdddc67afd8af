package io.mainstay.head.web;

import io.vertx.core.buffer.Buffer;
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
        sendEncoded(request, status, toJson(value));
    }

    /// Like [#send], for a body that is already JSON.
    public static void sendEncoded(HttpServerRequest request, int status, String json) {
        HttpServerResponse response = request.response();
        if (response.ended() || response.closed()) {
            return;
        }
        response.setStatusCode(status)
                .putHeader("Content-Type", "application/json")
                .putHeader("Cache-Control", "no-store")
                .putHeader("X-Content-Type-Options", "nosniff")
                .putHeader("Content-Security-Policy", "default-src 'none'");
        HttpResponses.end(request, Buffer.buffer(json));
    }

    public static String toJson(Object value) {
        return MAPPER.writeValueAsString(value);
    }
}
