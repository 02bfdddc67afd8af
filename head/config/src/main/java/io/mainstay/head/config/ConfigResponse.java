package io.mainstay.head.config;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mainstay.head.web.JsonResponses;

/// The body of a successful response.
public record ConfigResponse(String contentType, byte[] body) {
    public static ConfigResponse json(Object value) {
        return new ConfigResponse("application/json", JsonResponses.toJson(value).getBytes(UTF_8));
    }

    public static ConfigResponse text(String text) {
        return new ConfigResponse("text/plain;charset=UTF-8", text.getBytes(UTF_8));
    }
}
