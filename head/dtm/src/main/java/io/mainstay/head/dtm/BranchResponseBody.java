package io.mainstay.head.dtm;

import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpClientResponse;

import java.nio.charset.StandardCharsets;

/// The body of a branch's response. Stores its start, and searches all of it for dtm's result
/// keywords. The request timeout bounds how much is read. Confined to the response's event loop.
final class BranchResponseBody {

    private static final int MAX_STORED_BYTES = 64 << 10;
    private static final String FAILURE = "FAILURE";
    private static final String ONGOING = "ONGOING";

    private final Buffer start = Buffer.buffer();

    /// The last bytes so far: a keyword may continue in the next chunk.
    private String tail = "";

    private boolean hasFailure;
    private boolean hasOngoing;

    /// Completes at the end of the body, and fails if the body is cut short.
    static Future<BranchResponseBody> read(HttpClientResponse response) {
        Promise<BranchResponseBody> promise = Promise.promise();
        BranchResponseBody body = new BranchResponseBody();
        response.exceptionHandler(promise::tryFail);
        response.endHandler(_ -> promise.tryComplete(body));
        response.handler(body::append);
        return promise.future();
    }

    void append(Buffer chunk) {
        start.appendBuffer(chunk, 0, Math.min(chunk.length(), MAX_STORED_BYTES - start.length()));
        String window = tail + chunk.toString(StandardCharsets.ISO_8859_1);
        hasFailure |= window.contains(FAILURE);
        hasOngoing |= window.contains(ONGOING);
        tail = window.substring(Math.max(0, window.length() - FAILURE.length()));
    }

    boolean hasFailure() {
        return hasFailure;
    }

    boolean hasOngoing() {
        return hasOngoing;
    }

    /// Returns the first 64 KiB.
    String text() {
        return start.toString(StandardCharsets.UTF_8);
    }
}
