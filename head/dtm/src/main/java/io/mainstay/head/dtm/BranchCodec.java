package io.mainstay.head.dtm;

import io.mainstay.transactions.api.BranchCall;
import io.mainstay.transactions.api.CallResult;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpClientResponse;
import io.vertx.core.http.RequestOptions;

import java.net.URI;

/// Encodes a branch call as an HTTP request, and decodes the response.
interface BranchCodec {

    /// Completes a request whose server, host and port are already set.
    ///
    /// @param request receives the method, path and headers
    /// @return the request body
    /// @throws InvalidDtmRequestException if the payload cannot be encoded for this protocol
    Buffer encodeRequest(BranchCall call, URI uri, RequestOptions request)
            throws InvalidDtmRequestException;

    Future<CallResult> decodeResponse(HttpClientResponse response);

    /// Returns the codec for the protocol of a stored address.
    static BranchCodec of(BranchProtocol protocol) {
        return switch (protocol) {
            case HTTP -> new HttpBranchCodec();
            case JSON_RPC -> new JsonRpcBranchCodec();
            case GRPC -> new GrpcBranchCodec();
        };
    }

    /// Returns the path and query string; at least `/`.
    static String path(URI uri) {
        String path =
                uri.getRawPath() == null || uri.getRawPath().isEmpty() ? "/" : uri.getRawPath();
        return uri.getRawQuery() == null ? path : path + "?" + uri.getRawQuery();
    }
}
