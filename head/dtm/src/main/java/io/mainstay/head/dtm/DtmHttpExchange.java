package io.mainstay.head.dtm;

import io.mainstay.access.api.Principal;
import io.mainstay.head.base.traffic.ClientTraffic;
import io.mainstay.head.web.HttpTrafficMeter;
import io.mainstay.head.web.JsonResponses;
import io.mainstay.head.web.RequestBodyReader;
import io.vertx.core.Context;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServerRequest;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Consumer;

/// A dtm HTTP request that has been routed and authorized. Confined to the connection's event loop.
record DtmHttpExchange(HttpServerRequest http, Principal principal, int maxBytes)
        implements DtmExchange {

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

    /// Returns a query parameter; empty if it is absent.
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
            // Rejected below, like a number out of range.
        }
        throw new InvalidDtmRequestException(
                "%s is '%s', allowed: 0 to %d".formatted(name, text, max));
    }

    @Override
    public <T> Consumer<T> onLoop(Consumer<T> callback) {
        Context loop = Vertx.currentContext();
        return outcome -> loop.runOnContext(_ -> callback.accept(outcome));
    }

    @Override
    public ClientTraffic traffic() {
        return HttpTrafficMeter.trafficOf(http);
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

    /// @param result dtm's result keyword; empty if none applies
    static void result(HttpServerRequest http, int status, String result, String message) {
        Map<String, Object> fields = new LinkedHashMap<>();
        if (!result.isEmpty()) {
            fields.put(RESULT, result);
        }
        fields.put("message", message);
        if (String.valueOf(http.path()).endsWith(DtmWorkflowHandler.PREPARE_PATH)) {
            // dtm's Go client ignores the status. It would parse an error body as a workflow
            // without steps, and execute all steps again. A string in this field makes its parsing
            // fail.
            fields.put("transaction", message);
        }
        JsonResponses.send(http, status, fields);
    }
}
