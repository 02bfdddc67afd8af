package io.mainstay.head.dtm;

import io.mainstay.head.web.JsonResponses;
import io.mainstay.transactions.api.BranchCall;
import io.mainstay.transactions.api.CallResult;
import io.mainstay.transactions.api.CallResult.Kind;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpClientResponse;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.RequestOptions;

import tools.jackson.databind.node.ObjectNode;

import java.net.URI;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Map;

/// Calls a branch with JSON-RPC 2.0. The address names the method, and the parameters hold the
/// transaction context beside the payload's fields.
final class JsonRpcBranchCodec implements BranchCodec {

    static final int FAILURE = -32901;
    static final int ONGOING = -32902;

    @Override
    public Buffer encodeRequest(BranchCall call, URI uri, RequestOptions request)
            throws InvalidDtmRequestException {
        BranchInvocation invocation = BranchInvocation.of(call);
        ObjectNode params =
                DtmJsonObject.parse("the payload", invocation.payload().toString()).object();
        params.put("gid", call.gid())
                .put("trans_type", DtmNames.of(call.mode()))
                .put("branch_id", call.branch())
                .put("op", invocation.op());
        request.setMethod(HttpMethod.POST)
                .setURI(BranchCodec.path(uri))
                .putHeader("Content-Type", "application/json");
        Map<String, Object> body = new LinkedHashMap<>();
        body.put("jsonrpc", "2.0");
        body.put("id", "%s-%s-%d".formatted(call.gid(), call.branch(), call.attempt()));
        body.put("method", method(uri));
        body.put("params", params);
        return Buffer.buffer(JsonResponses.toJson(body));
    }

    private static String method(URI uri) {
        String query = uri.getQuery() == null ? "" : uri.getQuery();
        return Arrays.stream(query.split("&"))
                .filter(each -> each.startsWith("method="))
                .map(each -> each.substring("method=".length()))
                .findFirst()
                .orElse("");
    }

    @Override
    public Future<CallResult> decodeResponse(HttpClientResponse response) {
        return BranchResponseBody.read(response).map(text -> toResult(response.statusCode(), text));
    }

    static CallResult toResult(int status, BranchResponseBody text) {
        CallResult httpResult = HttpResultClassifier.classify(status, text);
        if (httpResult.kind() != Kind.SUCCESS) {
            return httpResult;
        }
        try {
            DtmJsonObject json = DtmJsonObject.parse("the response", text.text());
            if (!json.has("error")) {
                return httpResult;
            }
            DtmJsonObject error = json.fields("error");
            String problem = "responded with error " + error.object();
            return switch (error.code("code")) {
                case FAILURE -> new CallResult(Kind.FAILURE, problem);
                case ONGOING -> new CallResult(Kind.ONGOING, problem);
                default -> CallResult.unknown(problem);
            };
        } catch (InvalidDtmRequestException malformed) {
            return CallResult.unknown(String.valueOf(malformed.getMessage()));
        }
    }
}
