package io.mainstay.head.web;

import io.mainstay.head.tcp.UnreadOutputGuard;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpServerResponse;
import io.vertx.core.net.impl.ConnectionBase;

/// Sends the short HTTP responses that all HTTP listeners use. Call only on the request's event
/// loop.
public final class HttpResponses {

    private static final CharSequence TEXT =
            HttpHeaders.createOptimized("text/plain; charset=utf-8");

    private HttpResponses() {}

    /// Responds with a status and no body.
    public static void empty(HttpServerRequest request, int status) {
        HttpServerResponse response = request.response();
        if (!response.ended()) {
            response.setStatusCode(status).end();
        }
    }

    /// Responds with a status and a plain-text message.
    public static void text(HttpServerRequest request, int status, String message) {
        HttpServerResponse response = request.response();
        if (!response.ended()) {
            response.setStatusCode(status)
                    .putHeader(HttpHeaders.CONTENT_TYPE, TEXT)
                    .end(Buffer.buffer(message));
        }
    }

    /// Responds to a request whose body will not be read; see [#end].
    public static void reject(HttpServerRequest request, int status, String message) {
        HttpServerResponse response = request.response();
        if (response.ended()) {
            return;
        }
        response.setStatusCode(status);
        if (!message.isEmpty()) {
            response.putHeader(HttpHeaders.CONTENT_TYPE, TEXT);
        }
        end(request, Buffer.buffer(message));
    }

    /// Ends a response whose status and headers are set. Also closes the connection if the request
    /// body is still arriving, because its remainder would be parsed as the next request.
    public static void end(HttpServerRequest request, Buffer body) {
        HttpServerResponse response = request.response();
        boolean bodyFollows = !request.isEnded() && declaresBody(request);
        if (bodyFollows) {
            response.putHeader(HttpHeaders.CONNECTION, HttpHeaders.CLOSE);
        }
        var sent = body.length() == 0 ? response.end() : response.end(body);
        if (bodyFollows) {
            sent.onComplete(done -> LingeringClose.start(request));
        }
    }

    /// Checks the headers, because `isEnded()` is also false while a request without a body is
    /// being handled.
    private static boolean declaresBody(HttpServerRequest request) {
        String length = request.headers().get(HttpHeaders.CONTENT_LENGTH);
        return request.headers().contains(HttpHeaders.TRANSFER_ENCODING)
                || (length != null && !length.equals("0"));
    }

    /// Closes the request's connection without waiting for its unread output.
    public static void abort(HttpServerRequest request) {
        UnreadOutputGuard.abort(((ConnectionBase) request.connection()).channel());
    }
}
