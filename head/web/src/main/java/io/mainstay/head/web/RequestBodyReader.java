package io.mainstay.head.web;

import io.vertx.core.Handler;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpVersion;

import org.jspecify.annotations.Nullable;

/// Collects the body of a request within a limit and undoes `Content-Encoding: gzip`.
///
/// A declared length beyond the limit is refused before a byte is read, a streamed one at the byte that is too much; both with 413. An encoding
/// other than gzip gets 415, a broken one 400, one that takes longer than 30 s 408. Nothing is allocated from a length that was only declared.
public final class RequestBodyReader {

    /// A whole body must come within this time.
    private static final long BODY_TIMEOUT_MS = 30_000;

    private RequestBodyReader() {}

    /// Calls `onBody` with the body on the request's event loop, or answers the request itself.
    public static void read(HttpServerRequest request, int maxBytes, Handler<byte[]> onBody) {
        long declared = declaredLength(request);
        if (declared > maxBytes) {
            rejectTooLarge(request, maxBytes);
            return;
        }
        if (declared == 0) {
            onBody.handle(new byte[0]);
            return;
        }
        new Collector(request, maxBytes, onBody).start();
    }

    private static long declaredLength(HttpServerRequest request) {
        String length = request.headers().get(HttpHeaders.CONTENT_LENGTH);
        if (length == null) {
            // In HTTP/2 nothing announces a body.
            return request.headers().contains(HttpHeaders.TRANSFER_ENCODING)
                            || request.version() == HttpVersion.HTTP_2
                    ? -1
                    : 0;
        }
        try {
            return Long.parseLong(length.strip());
        } catch (NumberFormatException malformed) {
            // The codec refuses such a request by itself; if it should not, the stream's limit
            // still holds.
            return -1;
        }
    }

    private static void rejectTooLarge(HttpServerRequest request, int maxBytes) {
        HttpResponses.reject(
                request, 413, "The request body exceeds the limit of " + maxBytes + " bytes.");
    }

    /// One body under way, on one event loop.
    private static final class Collector {
        private final HttpServerRequest request;
        private final int maxBytes;
        private final Handler<byte[]> onBody;
        private final Buffer collected = Buffer.buffer();
        private boolean rejected;
        private final Vertx vertx = Vertx.currentContext().owner();
        private long timer;

        Collector(HttpServerRequest request, int maxBytes, Handler<byte[]> onBody) {
            this.request = request;
            this.maxBytes = maxBytes;
            this.onBody = onBody;
        }

        void start() {
            request.exceptionHandler(
                    error -> {
                        rejected = true;
                        vertx.cancelTimer(timer);
                    });
            request.handler(this::onChunk);
            request.endHandler(ended -> onEnd());
            timer = vertx.setTimer(BODY_TIMEOUT_MS, late -> onTimeout());
        }

        /// A byte now and then keeps a connection from being idle, but it does not keep it for ever.
        private void onTimeout() {
            if (!rejected) {
                rejected = true;
                HttpResponses.reject(
                        request,
                        408,
                        "The request body was not received within %d s.".formatted(BODY_TIMEOUT_MS / 1_000));
            }
        }

        private void onChunk(Buffer chunk) {
            if (rejected) {
                return;
            }
            if (collected.length() + (long) chunk.length() > maxBytes) {
                rejected = true;
                rejectTooLarge(request, maxBytes);
            } else {
                collected.appendBuffer(chunk);
            }
        }

        private void onEnd() {
            vertx.cancelTimer(timer);
            if (rejected) {
                return;
            }
            byte[] bytes = collected.getBytes();
            @Nullable String encoding = request.headers().get(HttpHeaders.CONTENT_ENCODING);
            if (encoding == null || encoding.equalsIgnoreCase("identity")) {
                onBody.handle(bytes);
                return;
            }
            if (!encoding.equalsIgnoreCase("gzip") && !encoding.equalsIgnoreCase("x-gzip")) {
                HttpResponses.text(request, 415, "Unsupported Content-Encoding: use gzip or omit the header.");
                return;
            }
            switch (Gzip.decompress(bytes, maxBytes)) {
                case Gzip.Decompressed decompressed -> onBody.handle(decompressed.bytes());
                case Gzip.TooLarge tooLarge -> rejectTooLarge(request, maxBytes);
                case Gzip.Corrupt corrupt ->
                        HttpResponses.text(request, 400, "The request body is not valid gzip.");
            }
        }
    }
}
