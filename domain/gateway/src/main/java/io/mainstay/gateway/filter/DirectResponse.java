package io.mainstay.gateway.filter;

import io.mainstay.gateway.http.HeaderFields;

import java.nio.charset.StandardCharsets;

/// What the gateway itself answers instead of passing a request on.
///
/// @param fields beside those that frame the body
/// @param body UTF-8
public record DirectResponse(int status, HeaderFields fields, byte[] body) {

    public static DirectResponse of(int status) {
        return new DirectResponse(status, new HeaderFields(), new byte[0]);
    }

    /// One that says why, as JSON.
    ///
    /// @param code for programs
    /// @param routeId empty: there is none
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
