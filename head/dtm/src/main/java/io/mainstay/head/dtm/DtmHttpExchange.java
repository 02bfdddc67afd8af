package io.mainstay.head.dtm;

import io.mainstay.head.base.ClientPrincipal;
import io.mainstay.head.web.RequestBodyReader;
import io.mainstay.head.web.JsonResponses;
import io.vertx.core.Context;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServerRequest;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Consumer;

/// A call that was found and is allowed. On the connection's event loop only.
record DtmHttpExchange(HttpServerRequest http, ClientPrincipal principal, int maxBytes) implements DtmExchange {

    interface BodyCall {
        void run(byte[] body) throws InvalidDtmRequestException;
    }

    void body(BodyCall call) {
        RequestBodyReader.read(
                http,
                maxBytes,
                bytes -> {
                    try {
                        call.run(bytes);
                    } catch (InvalidDtmRequestException invalid) {
                        reject(invalid);
                    }
                });
    }

    /// Empty if it is absent.
    String query(String name) throws InvalidDtmRequestException {
        try {
            return http.getParam(name, "");
        } catch (IllegalArgumentException notPercentEncoded) {
            throw new InvalidDtmRequestException("The query string has invalid percent-encoding");
        }
    }

    long number(String name, long defaultValue, long max) throws InvalidDtmRequestException {
        String text = query(name);
        if (text.isEmpty()) {
            return defaultValue;
        }
        try {
            long number = Long.parseLong(text);
            if (number >= 0 && number <= max) {
                return number;
            }
        } catch (NumberFormatException notANumber) {
            // Refused below, like a number out of range.
        }
        throw new InvalidDtmRequestException("%s is '%s', allowed: 0 to %d".formatted(name, text, max));
    }

    @Override
    public <T> Consumer<T> onLoop(Consumer<T> callback) {
        Context loop = Vertx.currentContext();
        return outcome -> loop.runOnContext(_ -> callback.accept(outcome));
    }

    @Override
    public BranchProtocol protocol() {
        return BranchProtocol.HTTP;
    }

    @Override
    public void respond(Map<String, Object> value) {
        JsonResponses.send(http, 200, value);
    }

    @Override
    public void respondWithError(int status, String result, String message) {
        result(http, status, result, message);
    }

    /// @param result dtm's word; empty: none fits
    static void result(HttpServerRequest http, int status, String result, String message) {
        Map<String, Object> fields = new LinkedHashMap<>();
        if (!result.isEmpty()) {
            fields.put(RESULT, result);
        }
        fields.put("message", message);
        if (String.valueOf(http.path()).endsWith(DtmWorkflowHandler.PREPARE_PATH)) {
            // dtm's Go client looks at the body only: what it can read is a workflow without steps
            // to it, and it would take all of them again.
            fields.put("transaction", message);
        }
        JsonResponses.send(http, status, fields);
    }
}
