package io.mainstay.head.http.router;

import com.fasterxml.jackson.annotation.JsonInclude;

import io.mainstay.head.web.JsonResponses;
import io.vertx.core.http.HttpServerRequest;

import tools.jackson.databind.json.JsonMapper;

/// Writes the admin API's JSON. A record component that is `null` is omitted, unless it is
/// annotated with `@JsonInclude(ALWAYS)`; a `null` in a map or list is written.
///
/// The component names of response records are public: those of the last release must not be
/// renamed or removed.
public final class AdminJson {

    private static final JsonMapper MAPPER =
            JsonMapper.builder()
                    .changeDefaultPropertyInclusion(
                            _ ->
                                    JsonInclude.Value.construct(
                                            JsonInclude.Include.NON_NULL,
                                            JsonInclude.Include.ALWAYS))
                    .build();

    private AdminJson() {}

    static void send(HttpServerRequest request, int status, Record body) {
        JsonResponses.send(request, status, MAPPER, body);
    }

    public static String serialize(Record value) {
        return MAPPER.writeValueAsString(value);
    }

    /// @param allowed the values or actions that would be accepted; empty if obvious
    public static void sendError(
            HttpServerRequest request, int status, String code, String message, String allowed) {
        send(request, status, new ErrorJson(code, message, allowed));
    }
}
