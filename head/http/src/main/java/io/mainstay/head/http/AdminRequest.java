package io.mainstay.head.http;

import io.mainstay.head.base.ClientPrincipal;
import io.mainstay.head.web.RequestBodyReader;
import io.mainstay.registry.api.InstanceKey;
import io.vertx.core.Context;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServerRequest;

import java.util.List;
import java.util.function.Consumer;

/// A call that was found and is allowed. On the connection's event loop only.
///
/// @param pathParams what stands in the path where the route has names in braces, decoded
record AdminRequest(HttpServerRequest http, ClientPrincipal principal, List<String> pathParams) {

    /// What is done with a body after it has come.
    interface BodyHandler {
        void run(JsonRequestBody body) throws BadRequestException;
    }

    String pathParam(int index) {
        return pathParams.get(index);
    }

    /// A parameter of the query, decoded.
    String query(String name, String defaultValue) throws BadRequestException {
        try {
            return http.getParam(name, defaultValue);
        } catch (IllegalArgumentException notPercentEncoded) {
            throw new BadRequestException(
                    "query", "cannot decode the query string", "name=value, percent-encoded UTF-8");
        }
    }

    /// A number of the query.
    ///
    /// @param defaultValue what it is if the query does not say
    /// @throws BadRequestException if it is not 1 to `max`
    int query(String name, int defaultValue, int max) throws BadRequestException {
        String value = query(name, "" + defaultValue);
        try {
            int number = Integer.parseInt(value);
            if (number >= 1 && number <= max) {
                return number;
            }
        } catch (NumberFormatException notANumber) {
            // Refused below, like a number out of range.
        }
        throw new BadRequestException(name, name + " has an invalid value: '" + value + "'", "1 to " + max);
    }

    /// The namespace that the call names, `default` if none.
    String namespace() throws BadRequestException {
        return query("namespace", InstanceKey.DEFAULT_NAMESPACE);
    }

    /// Whether the client wants to make something new and not to change what is there.
    boolean isCreateOnly() {
        return "*".equals(http.getHeader("If-None-Match"));
    }

    void readBody(int maxBytes, BodyHandler handler) {
        RequestBodyReader.read(
                http,
                maxBytes,
                bytes -> {
                    try {
                        JsonRequestBody body = JsonRequestBody.parse(bytes);
                        handler.run(body);
                    } catch (BadRequestException invalid) {
                        reject(invalid);
                    }
                });
    }

    void reject(BadRequestException invalid) {
        respondError(400, invalid.code(), String.valueOf(invalid.getMessage()), invalid.allowed());
    }

    void respond(int status, Object value) {
        AdminJson.send(http, status, value);
    }

    /// @param allowed what would have been taken; empty if that is plain
    void respondError(int status, String code, String message, String allowed) {
        AdminJson.sendError(http, status, code, message, allowed);
    }

    /// Brings an outcome back to the connection's event loop, from whatever thread it comes on.
    <T> Consumer<T> onLoop(Consumer<T> callback) {
        Context loop = Vertx.currentContext();
        return outcome -> loop.runOnContext(ignored -> callback.accept(outcome));
    }
}
