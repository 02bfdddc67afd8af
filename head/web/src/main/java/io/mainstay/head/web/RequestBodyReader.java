package io.mainstay.head.web;

import io.mainstay.common.memory.MemoryPool;
import io.netty.util.AttributeKey;
import io.vertx.core.Handler;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpVersion;

import org.jspecify.annotations.Nullable;

/// Reads a request body up to a size limit and decodes `Content-Encoding: gzip`.
///
/// A body above the limit gets 413: before any byte is read if its length is declared, otherwise at
/// the first excess byte. An encoding other than gzip gets 415, corrupt gzip gets 400, and a body
/// that takes more than 30 s gets 408. A body for which the node has no memory gets 503.
/// No memory is allocated based on a declared length.
public final class RequestBodyReader {

    /// The time within which the whole body must arrive.
    private static final long BODY_TIMEOUT_MS = 30_000;

    /// Small bodies have half as much memory again, so that large ones cannot crowd them out.
    private static final int SMALL_BODY_BYTES = 8 << 10;

    /// The pool for the bodies of a connection, which [WebServer] sets.
    static final AttributeKey<MemoryPool> MEMORY =
            AttributeKey.valueOf(RequestBodyReader.class, "memory");

    private RequestBodyReader() {}

    /// Passes the body to `onBody` on the request's event loop, or sends an error response.
    public static void read(HttpServerRequest request, int maxBytes, Handler<byte[]> onBody) {
        HttpRequester requester = HttpRequester.of(request);
        read(
                request,
                maxBytes,
                requester.channel().attr(MEMORY).get(),
                body -> requester.run(() -> onBody.handle(body)));
    }

    static void read(
            HttpServerRequest request, int maxBytes, MemoryPool budget, Handler<byte[]> onBody) {
        long declared = declaredLength(request);
        if (declared > maxBytes) {
            rejectTooLarge(request, maxBytes);
            return;
        }
        if (declared == 0) {
            onBody.handle(new byte[0]);
            return;
        }
        new Collector(request, maxBytes, budget, onBody).start();
    }

    private static long declaredLength(HttpServerRequest request) {
        String length = request.headers().get(HttpHeaders.CONTENT_LENGTH);
        if (length == null) {
            // In HTTP/2, a body may follow without any header that declares it.
            return request.headers().contains(HttpHeaders.TRANSFER_ENCODING)
                            || request.version() == HttpVersion.HTTP_2
                    ? -1
                    : 0;
        }
        try {
            return Long.parseLong(length.strip());
        } catch (NumberFormatException malformed) {
            // The HTTP decoder already rejects such a request. If it did not, the limit on streamed
            // bodies would still apply.
            return -1;
        }
    }

    private static void rejectTooLarge(HttpServerRequest request, int maxBytes) {
        HttpResponses.reject(
                request, 413, "The request body exceeds the limit of " + maxBytes + " bytes.");
    }

    /// Accumulates one body. Confined to one event loop.
    private static final class Collector {
        private final HttpServerRequest request;
        private final int maxBytes;
        private final Handler<byte[]> onBody;
        private final MemoryPool budget;
        private final BodyParts collected = new BodyParts();
        private boolean done;
        private final Vertx vertx = Vertx.currentContext().owner();
        private long timer;

        Collector(
                HttpServerRequest request,
                int maxBytes,
                MemoryPool budget,
                Handler<byte[]> onBody) {
            this.request = request;
            this.maxBytes = maxBytes;
            this.budget = budget;
            this.onBody = onBody;
        }

        void start() {
            request.exceptionHandler(error -> discard());
            request.handler(this::onChunk);
            request.endHandler(ended -> onEnd());
            timer = vertx.setTimer(BODY_TIMEOUT_MS, late -> onTimeout());
        }

        /// Releases the collected bytes, and ignores further ones. Idempotent.
        private void discard() {
            done = true;
            vertx.cancelTimer(timer);
            budget.release(collected.length());
            collected.clear();
        }

        /// Rejects a client that avoids the idle timeout by trickling bytes.
        private void onTimeout() {
            if (!done) {
                discard();
                HttpResponses.reject(
                        request,
                        408,
                        "The request body was not received within %d s."
                                .formatted(BODY_TIMEOUT_MS / 1_000));
            }
        }

        private void onChunk(Buffer chunk) {
            if (done) {
                return;
            }
            if (collected.length() + (long) chunk.length() > maxBytes) {
                discard();
                rejectTooLarge(request, maxBytes);
            } else if (!tryReserve(chunk.length())) {
                discard();
                HttpResponses.reject(
                        request, 503, "Too many request bodies are being received. Retry later.");
            } else {
                collected.append(chunk);
            }
        }

        /// The body's own bytes do not count, so a single body may be larger than the limit.
        private boolean tryReserve(int bytes) {
            long limit = budget.limitBytes();
            int ownBytes = collected.length();
            return budget.tryAdd(
                    bytes,
                    ownBytes + (ownBytes + bytes <= SMALL_BODY_BYTES ? limit + limit / 2 : limit));
        }

        private void onEnd() {
            if (done) {
                return;
            }
            byte[] bytes = collected.toArray();
            discard();
            @Nullable String encoding = request.headers().get(HttpHeaders.CONTENT_ENCODING);
            if (encoding == null || encoding.equalsIgnoreCase("identity")) {
                onBody.handle(bytes);
                return;
            }
            if (!encoding.equalsIgnoreCase("gzip") && !encoding.equalsIgnoreCase("x-gzip")) {
                HttpResponses.text(
                        request, 415, "Unsupported Content-Encoding: use gzip or omit the header.");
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
