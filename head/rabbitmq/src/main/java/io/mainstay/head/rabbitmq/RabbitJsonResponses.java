package io.mainstay.head.rabbitmq;

import io.mainstay.head.web.JsonResponses;
import io.vertx.core.http.HttpServerRequest;

import java.util.LinkedHashMap;
import java.util.Map;

/// Sends JSON responses. Errors use RabbitMQ's `error` and `reason` fields.
final class RabbitJsonResponses {

    private RabbitJsonResponses() {}

    static void send(HttpServerRequest request, int status, Object value) {
        JsonResponses.send(request, status, value);
    }

    static void sendError(HttpServerRequest request, int status, String error, String reason) {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("error", error);
        fields.put("reason", reason);
        send(request, status, fields);
    }
}
