package io.mainstay.head.dtm;

import io.mainstay.transactions.api.BranchCall;
import io.mainstay.transactions.api.CallResult;
import io.mainstay.transactions.api.CallResult.Kind;
import io.mainstay.transactions.api.TransactionMode;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpClientResponse;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.RequestOptions;

import org.jspecify.annotations.Nullable;

import java.net.URI;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;

/// Calls a branch with unary gRPC: the transaction context is in the headers, and the payload is
/// the message.
///
/// ```
///  0            1         5
///  +------------+---------+-----...
///  | compressed | length  | message
///  +------------+---------+-----...
/// ```
final class GrpcBranchCodec implements BranchCodec {

    private static final int OK = 0;
    private static final int FAILED_PRECONDITION = 9;
    private static final int ABORTED = 10;

    @Override
    public Buffer encodeRequest(BranchCall call, URI uri, RequestOptions request)
            throws InvalidDtmRequestException {
        BranchInvocation invocation = BranchInvocation.of(call);
        request.setMethod(HttpMethod.POST)
                .setURI(BranchCodec.path(uri))
                .putHeader("content-type", "application/grpc")
                .putHeader("te", "trailers")
                .putHeader("dtm-gid", call.gid())
                .putHeader("dtm-trans_type", DtmNames.of(call.mode()))
                .putHeader("dtm-branch_id", call.branch())
                .putHeader("dtm-op", invocation.op())
                .putHeader("dtm-dtm", "");
        Buffer payload =
                call.mode() == TransactionMode.WORKFLOW
                        ? ProtobufMessage.Writer.message()
                                .bytes(1, invocation.payload().getBytes())
                                .buffer()
                        : invocation.payload();
        return frame(payload);
    }

    static Buffer frame(Buffer message) {
        return Buffer.buffer()
                .appendByte((byte) 0)
                .appendInt(message.length())
                .appendBuffer(message);
    }

    @Override
    public Future<CallResult> decodeResponse(HttpClientResponse response) {
        // Discard the response message; the result is in the trailers.
        response.handler(_ -> {});
        return response.end()
                .map(
                        _ -> {
                            String status = response.getTrailer("grpc-status");
                            return status == null
                                    ? toResult(
                                            response.statusCode(),
                                            response.getHeader("grpc-status"),
                                            response.getHeader("grpc-message"))
                                    : toResult(
                                            response.statusCode(),
                                            status,
                                            response.getTrailer("grpc-message"));
                        });
    }

    /// @param status the gRPC status; `null` if absent
    /// @param message percent-encoded; `null` if absent
    static CallResult toResult(int httpStatus, @Nullable String status, @Nullable String message) {
        if (status == null) {
            return CallResult.unknown(
                    "responded with HTTP %d and no gRPC status".formatted(httpStatus));
        }
        String detail = message == null ? "" : percentDecode(message);
        String problem = "responded with gRPC status %s %s".formatted(status, detail).strip();
        int code;
        try {
            code = Integer.parseInt(status.strip());
        } catch (NumberFormatException notANumber) {
            return CallResult.unknown(problem);
        }
        return switch (code) {
            case OK -> CallResult.SUCCESS;
            // Old dtm clients use this code for both failure and ongoing.
            case ABORTED ->
                    new CallResult(detail.equals("ONGOING") ? Kind.ONGOING : Kind.FAILURE, problem);
            case FAILED_PRECONDITION -> new CallResult(Kind.ONGOING, problem);
            default -> CallResult.unknown(problem);
        };
    }

    private static String percentDecode(String text) {
        try {
            return URLDecoder.decode(text.replace("+", "%2B"), StandardCharsets.UTF_8);
        } catch (IllegalArgumentException notEncoded) {
            return text;
        }
    }
}
