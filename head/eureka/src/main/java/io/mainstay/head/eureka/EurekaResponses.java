package io.mainstay.head.eureka;

import io.mainstay.common.Result;
import io.mainstay.head.web.HttpResponses;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpServerResponse;

/// Maps registry outcomes to Eureka's status codes and sends responses.
final class EurekaResponses {

    private static final CharSequence GZIP = HttpHeaders.createOptimized("gzip");

    private EurekaResponses() {}

    /// Returns the HTTP status for an outcome. `successStatus` is 204 for a registration and 200
    /// otherwise.
    static int status(Result<Long> outcome, int successStatus) {
        return switch (outcome) {
            case Result.Applied<Long> _ -> successStatus;
            case Result.Unknown<Long> _ -> 503;
            case Result.Rejected<Long> rejected ->
                    switch (rejected.kind()) {
                        case INVALID -> 400;
                        case NOT_FOUND -> 404;
                        // Netflix's server keeps the newer registration and reports success.
                        case CONFLICT -> successStatus;
                        case LIMIT, UNAVAILABLE -> 503;
                    };
        };
    }

    static void sendOutcome(HttpServerRequest request, Result<Long> outcome, int successStatus) {
        int status = status(outcome, successStatus);
        if (status != successStatus
                && status != 404
                && outcome instanceof Result.Rejected<Long> rejected) {
            sendError(request, status, rejected.message());
        } else {
            HttpResponses.empty(request, status);
        }
    }

    /// Sends an error status, with the message only if the client accepts text. Spring's clients
    /// accept only JSON and repeatedly log a decoding error for any other body.
    static void sendError(HttpServerRequest request, int status, String message) {
        String accept = request.headers().get(HttpHeaders.ACCEPT);
        boolean acceptsText = accept == null || accept.contains("*/*") || accept.contains("text/");
        HttpResponses.reject(request, status, acceptsText ? message : "");
    }

    static void sendDocument(
            HttpServerRequest request, EurekaFormat format, EurekaResponseBody body) {
        var response = request.response();
        if (response.ended()) {
            return;
        }
        putHeaders(response, format, body.isGzipped());
        response.end(body.bytes());
    }

    static void putHeaders(HttpServerResponse response, EurekaFormat format, boolean isGzipped) {
        response.putHeader(HttpHeaders.CONTENT_TYPE, format.contentType);
        if (isGzipped) {
            response.putHeader(HttpHeaders.CONTENT_ENCODING, GZIP);
        }
    }

    static boolean acceptsGzip(HttpServerRequest request) {
        return EurekaFormat.headerContains(
                request.headers().get(HttpHeaders.ACCEPT_ENCODING), "gzip");
    }
}
