package io.mainstay.head.dtm;

import io.mainstay.transactions.api.BranchCall;
import io.mainstay.transactions.api.CallResult;
import io.mainstay.transactions.api.TransactionMode;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpClientResponse;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.RequestOptions;

import java.net.URI;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;

/// Calls a branch with plain HTTP: the transaction context is in the query string, and the payload
/// is the JSON body. Uses `GET` if there is no payload, except for XA.
final class HttpBranchCodec implements BranchCodec {

    @Override
    public Buffer encodeRequest(BranchCall call, URI uri, RequestOptions request)
            throws InvalidDtmRequestException {
        BranchInvocation invocation = BranchInvocation.of(call);
        boolean isEmpty = invocation.payload().length() == 0;
        request.setMethod(
                        isEmpty && call.mode() != TransactionMode.XA
                                ? HttpMethod.GET
                                : HttpMethod.POST)
                .setURI(path(call, invocation.op(), uri))
                .putHeader("Content-Type", "application/json");
        return invocation.payload();
    }

    private static String path(BranchCall call, String op, URI uri) {
        return BranchCodec.path(uri)
                + (uri.getRawQuery() == null ? "?" : "&")
                + ("gid=" + urlEncode(call.gid()))
                + ("&trans_type=" + DtmNames.of(call.mode()))
                + ("&branch_id=" + urlEncode(call.branch()))
                + ("&op=" + urlEncode(op));
    }

    private static String urlEncode(String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8);
    }

    @Override
    public Future<CallResult> decodeResponse(HttpClientResponse response) {
        return BranchResponseBody.read(response)
                .map(text -> HttpResultClassifier.classify(response.statusCode(), text));
    }
}
