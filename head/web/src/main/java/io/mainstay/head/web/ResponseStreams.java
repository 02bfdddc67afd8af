package io.mainstay.head.web;

import io.mainstay.common.memory.MemoryPool;
import io.netty.util.AttributeKey;
import io.vertx.core.Vertx;
import io.vertx.core.WorkerExecutor;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.net.impl.ConnectionBase;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.OutputStream;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/// Sends the encoded responses of one server. A large one is encoded off the event loop, only as
/// fast as its client reads, so it takes little memory and delays no heartbeat. Thread-safe.
public final class ResponseStreams {
    private static final Logger LOG = LoggerFactory.getLogger(ResponseStreams.class);

    static final AttributeKey<ResponseStreams> OF_CHANNEL =
            AttributeKey.valueOf(ResponseStreams.class, "streams");

    /// A response up to this size is sent in one piece, with a `Content-Length`.
    static final int MAX_WHOLE_BYTES = 1 << 20;

    /// The chunks in flight, and an allowance for the items of a list.
    static final int STREAM_BYTES = 1 << 20;

    static final int THREADS = 4;

    private final MemoryPool memory;
    private final WorkerExecutor encoders;

    /// The servers of one `vertx` share the threads, which end with it.
    ResponseStreams(Vertx vertx, MemoryPool memory) {
        this.memory = memory;
        this.encoders =
                vertx.createSharedWorkerExecutor("mainstay-responses", THREADS, 1, TimeUnit.DAYS);
    }

    /// Ends a response whose status and headers are set. Call it on the request's event loop.
    ///
    /// @param encoder may run a second time, on another thread
    public static void send(HttpServerRequest request, Consumer<OutputStream> encoder) {
        byte[] whole = LimitedOutput.encode(MAX_WHOLE_BYTES, encoder);
        if (whole != null) {
            HttpResponses.end(request, Buffer.buffer(whole));
        } else {
            sendLarge(request, encoder);
        }
    }

    /// Like [#send], for a response that is known to be large.
    public static void sendLarge(HttpServerRequest request, Consumer<OutputStream> encoder) {
        ((ConnectionBase) request.connection())
                .channel().attr(OF_CHANNEL).get().stream(request, encoder);
    }

    private void stream(HttpServerRequest request, Consumer<OutputStream> encoder) {
        if (request.method() != HttpMethod.GET) {
            // The request has taken effect, and may have removed the messages that it returns.
            memory.add(STREAM_BYTES);
        } else if (!memory.tryAdd(STREAM_BYTES, 0)) {
            request.response().putHeader(HttpHeaders.RETRY_AFTER, "1");
            HttpResponses.text(
                    request,
                    503,
                    "Too many large responses are being sent: retry later, or request a page");
            return;
        }
        BlockingResponseStream out =
                new BlockingResponseStream(
                        request,
                        () ->
                                memory.usedBytes() > THREADS * STREAM_BYTES
                                        || memory.usedBytes() + STREAM_BYTES > memory.limitBytes());
        encoders.executeBlocking(
                        () -> {
                            encoder.accept(out);
                            return true;
                        },
                        false)
                .andThen(_ -> memory.release(STREAM_BYTES))
                .onComplete(_ -> out.end(), failure -> onFailure(request, out, failure));
    }

    private static void onFailure(
            HttpServerRequest request, BlockingResponseStream out, Throwable failure) {
        if (!out.isAborted()) {
            LOG.error("Failed to encode the response to {}", request.path(), failure);
        }
        out.fail();
    }
}
