package io.mainstay.head.web;

import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpServerRequest;

/// Closes a connection whose client may still be sending the body of a rejected request.
///
/// After an immediate close, the operating system would respond to the bytes in flight with a TCP
/// reset. The reset makes the client's system drop the response that it has received but not yet
/// read (RFC 9112, section 9.6). So incoming data is discarded until the body ends, [#MAX_BYTES]
/// have arrived or [#MAX_MS] have passed.
final class LingeringClose {

    static final long MAX_BYTES = 64 << 20;
    static final long MAX_MS = 5_000;

    private final HttpServerRequest request;
    private long discardedBytes;

    private LingeringClose(HttpServerRequest request) {
        this.request = request;
    }

    /// Call on the request's event loop, after the response is written.
    static void start(HttpServerRequest request) {
        if (request.isEnded()) {
            request.connection().close();
            return;
        }
        Vertx vertx = Vertx.currentContext().owner();
        long timer = vertx.setTimer(MAX_MS, late -> request.connection().close());
        request.connection().closeHandler(closed -> vertx.cancelTimer(timer));
        LingeringClose close = new LingeringClose(request);
        request.handler(close::discard);
        request.endHandler(ended -> request.connection().close());
        request.resume();
    }

    private void discard(Buffer chunk) {
        discardedBytes += chunk.length();
        if (discardedBytes > MAX_BYTES) {
            request.connection().close();
        }
    }
}
