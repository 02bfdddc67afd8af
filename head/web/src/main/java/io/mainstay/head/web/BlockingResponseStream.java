package io.mainstay.head.web;

import io.vertx.core.Context;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpServerResponse;

import java.io.IOException;
import java.io.OutputStream;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/// Streams a large HTTP response from a thread that may block. Writes block while the client is not
/// reading, so little data is buffered. A client that reads nothing for 60 s is disconnected, or for
/// 10 s while others wait.
///
/// Created and [ended][#end] on the connection's event loop; written by one other thread.
public final class BlockingResponseStream extends OutputStream {

    private static final int CHUNK_BYTES = 128 << 10;
    private static final int MAX_CHUNKS_IN_FLIGHT = 4;

    private final HttpServerRequest request;
    private final HttpServerResponse response;
    private final BooleanSupplier othersWait;
    private final Context loop = Vertx.currentContext();
    private final Semaphore permits = new Semaphore(MAX_CHUNKS_IN_FLIGHT);
    private Buffer chunk = Buffer.buffer(CHUNK_BYTES);
    private volatile boolean started;
    private volatile boolean aborted;

    public BlockingResponseStream(HttpServerRequest request, BooleanSupplier othersWait) {
        this.request = request;
        this.response = request.response();
        this.othersWait = othersWait;
        response.closeHandler(ignored -> abort());
        response.exceptionHandler(ignored -> abort());
    }

    private void abort() {
        aborted = true;
        // Wake a blocked writer.
        permits.release(MAX_CHUNKS_IN_FLIGHT);
    }

    /// Returns whether any data has been sent to the client.
    public boolean hasStarted() {
        return started;
    }

    boolean isAborted() {
        return aborted;
    }

    @Override
    public void write(int value) throws IOException {
        write(new byte[] {(byte) value}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int from, int count) throws IOException {
        int at = from;
        while (at < from + count) {
            int length = Math.min(from + count - at, CHUNK_BYTES - chunk.length());
            chunk.appendBytes(bytes, at, length);
            at += length;
            if (chunk.length() == CHUNK_BYTES) {
                send();
            }
        }
    }

    private void send() throws IOException {
        try {
            for (int stalls = 1;
                    !aborted && !permits.tryAcquire(StallPolicy.STALL_MS, TimeUnit.MILLISECONDS);
                    stalls++) {
                if (StallPolicy.mustDisconnect(stalls, othersWait.getAsBoolean())) {
                    aborted = true;
                    HttpResponses.abort(request);
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            aborted = true;
        }
        if (aborted) {
            throw new IOException("the client disconnected or stopped reading");
        }
        started = true;
        Buffer full = chunk;
        chunk = Buffer.buffer(CHUNK_BYTES);
        loop.runOnContext(
                ignored -> {
                    writeHeaders();
                    response.write(full).onComplete(written -> permits.release());
                });
    }

    private void writeHeaders() {
        if (!response.headWritten()) {
            response.setChunked(true)
                    .putHeader("Cache-Control", "no-store")
                    .putHeader("X-Content-Type-Options", "nosniff");
            if (!response.headers().contains("Content-Type")) {
                response.putHeader("Content-Type", "application/octet-stream");
            }
        }
    }

    /// Sends the last chunk. Call after the writer thread has finished.
    public void end() {
        if (!aborted) {
            writeHeaders();
            response.end(chunk);
        }
    }

    /// Sends the remaining bytes, which may describe the failure, and then resets the response. The
    /// status 200 is already sent, so only an incomplete response makes an HTTP client fail. Call
    /// after the writer thread has finished.
    public void fail() {
        if (aborted) {
            response.reset();
        } else {
            writeHeaders();
            response.write(chunk).onComplete(written -> response.reset());
        }
    }
}
