package io.mainstay.head.web;

import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpServerResponse;

import tools.jackson.databind.json.JsonMapper;

/// Answers in JSON that no cache keeps and no browser runs. On the request's event loop only.
public final class JsonResponses {

    private static final JsonMapper MAPPER = JsonMapper.builder().build();

    private JsonResponses() {}

    /// Nothing if the request is answered or the client gone.
    ///
    /// @param value text, numbers, booleans, records, maps and lists of them
    public static void send(HttpServerRequest request, int status, Object value) {
        HttpServerResponse response = request.response();
        if (response.ended() || response.closed()) {
            return;
        }
        response.setStatusCode(status)
                .putHeader("Content-Type", "application/json")
                .putHeader("Cache-Control", "no-store")
                .putHeader("X-Content-Type-Options", "nosniff")
                .putHeader("Content-Security-Policy", "default-src 'none'");
        HttpResponses.end(request, Buffer.buffer(toJson(value)));
    }

    public static String toJson(Object value) {
        return MAPPER.writeValueAsString(value);
    }
}
