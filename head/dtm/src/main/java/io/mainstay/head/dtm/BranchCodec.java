package io.mainstay.head.dtm;

import io.mainstay.transactions.api.BranchCall;
import io.mainstay.transactions.api.CallResult;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpClientResponse;
import io.vertx.core.http.RequestOptions;

import java.net.URI;

/// How a branch is asked over HTTP, and how its answer is read.
interface BranchCodec {

    /// Completes a request that has server, host and port.
    ///
    /// @param request gets method, path and headers
    /// @return the body
    /// @throws InvalidDtmRequestException if what is to be sent cannot be sent like this
    Buffer encodeRequest(BranchCall call, URI uri, RequestOptions request) throws InvalidDtmRequestException;

    Future<CallResult> decodeResponse(HttpClientResponse response);

    /// Of the address in the log.
    static BranchCodec of(BranchProtocol protocol) {
        return switch (protocol) {
            case HTTP -> new HttpBranchCodec();
            case JSON_RPC -> new JsonRpcBranchCodec();
            case GRPC -> new GrpcBranchCodec();
        };
    }

    /// Path and query, at least `/`.
    static String path(URI uri) {
        String path =
                uri.getRawPath() == null || uri.getRawPath().isEmpty() ? "/" : uri.getRawPath();
        return uri.getRawQuery() == null ? path : path + "?" + uri.getRawQuery();
    }
}
