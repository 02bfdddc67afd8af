package io.mainstay.gateway.filter;

import io.mainstay.gateway.http.HeaderFields;

import java.nio.charset.StandardCharsets;

/// A response that the gateway sends itself instead of forwarding the request.
///
/// @param fields the headers, excluding those that frame the body
/// @param body the body, in UTF-8
public record DirectResponse(int status, HeaderFields fields, byte[] body) {

    public static DirectResponse of(int status) {
        return new DirectResponse(status, new HeaderFields(), new byte[0]);
    }

    /// Creates an error response with a JSON body.
    ///
    /// @param code the machine-readable error code
    /// @param routeId empty if there is no route
    public static DirectResponse error(int status, String code, String message, String routeId) {
        String route = routeId.isEmpty() ? "" : ",\"route\":" + JsonStrings.quote(routeId);
        String body =
                "{\"status\":%d,\"code\":\"%s\",\"message\":%s%s}\n"
                        .formatted(status, code, JsonStrings.quote(message), route);
        return new DirectResponse(status, new HeaderFields(), body.getBytes(StandardCharsets.UTF_8))
                .withHeader("Content-Type", "application/json");
    }

    public DirectResponse withHeader(String name, String value) {
        fields.add(name, value);
        return this;
    }
}
