package io.mainstay.head.dtm;

import static io.vertx.core.http.HttpMethod.POST;

import io.mainstay.access.api.Action;
import io.mainstay.access.api.Principal;
import io.mainstay.head.base.traffic.ClientTraffic;

import org.jspecify.annotations.Nullable;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/// dtm's API over JSON-RPC 2.0. A method's parameters are the same JSON as in the HTTP API.
record JsonRpcCalls(Map<String, DtmTransactionHandler.Operation> methods) {

    private static final int PARSE_ERROR = -32700;
    private static final int INVALID_REQUEST = -32600;
    private static final int METHOD_NOT_FOUND = -32601;
    private static final int INVALID_PARAMS = -32602;
    private static final int INTERNAL_ERROR = -32603;

    List<DtmRoute> routes() {
        return List.of(
                new DtmRoute(
                        POST,
                        "/api/json-rpc",
                        Action.WRITE,
                        request -> request.body(body -> call(request, body))));
    }

    private void call(DtmHttpExchange request, byte[] body) {
        DtmJsonObject rpc;
        try {
            rpc = DtmJsonObject.parse("The request body", body);
        } catch (InvalidDtmRequestException malformed) {
            sendResponse(request, null, error(PARSE_ERROR, String.valueOf(malformed.getMessage())));
            return;
        }
        Object id = rpc.scalar("id");
        try {
            if (id == null || !rpc.string("jsonrpc").equals("2.0")) {
                sendResponse(
                        request,
                        id,
                        error(
                                INVALID_REQUEST,
                                "The request must have an id, and jsonrpc must be \"2.0\""));
                return;
            }
            String name = rpc.string("method");
            DtmTransactionHandler.Operation method = methods.get(name);
            if (method == null) {
                sendResponse(
                        request,
                        id,
                        error(METHOD_NOT_FOUND, "Unknown method '%s'".formatted(name)));
                return;
            }
            method.run(new JsonRpcExchange(request, id), rpc.fields("params").bytes());
        } catch (InvalidDtmRequestException invalid) {
            sendResponse(request, id, error(INVALID_PARAMS, String.valueOf(invalid.getMessage())));
        }
    }

    private static Map<String, Object> error(int code, String message) {
        return Map.of("error", Map.of("code", code, "message", message));
    }

    /// @param id the request id; `null` if it cannot be determined
    private static void sendResponse(
            DtmHttpExchange request, @Nullable Object id, Map<String, Object> outcome) {
        Map<String, Object> response = new LinkedHashMap<>();
        response.put("jsonrpc", "2.0");
        response.put("id", id);
        response.putAll(outcome);
        request.respond(response);
    }

    private record JsonRpcExchange(DtmHttpExchange request, Object id) implements DtmExchange {

        @Override
        public Principal principal() {
            return request.principal();
        }

        @Override
        public ClientTraffic traffic() {
            return request.traffic();
        }

        @Override
        public BranchProtocol protocol() {
            return BranchProtocol.JSON_RPC;
        }

        @Override
        public <T> Consumer<T> onLoop(Consumer<T> callback) {
            return request.onLoop(callback);
        }

        @Override
        public void respond(Map<String, Object> value) {
            JsonRpcCalls.sendResponse(request, id, Map.of("result", value));
        }

        @Override
        public void respondWithError(int status, String result, String message) {
            int code =
                    switch (status) {
                        case 400 -> INVALID_PARAMS;
                        case 409 -> JsonRpcBranchCodec.FAILURE;
                        case 425 -> JsonRpcBranchCodec.ONGOING;
                        default -> INTERNAL_ERROR;
                    };
            JsonRpcCalls.sendResponse(request, id, error(code, message));
        }
    }
}
