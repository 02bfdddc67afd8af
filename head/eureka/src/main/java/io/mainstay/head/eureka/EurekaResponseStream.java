package io.mainstay.head.eureka;

import io.mainstay.common.memory.ReservationQueue;
import io.mainstay.common.memory.ReservationQueue.Reservation;
import io.mainstay.head.web.HttpResponses;
import io.mainstay.head.web.StallPolicy;
import io.vertx.core.Context;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpServerResponse;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.function.Supplier;

/// Sends a document of any size. A worker encodes the next chunk when the socket has taken the
/// previous one. Confined to the connection's event loop.
final class EurekaResponseStream {

    private static final Logger LOG = LoggerFactory.getLogger(EurekaResponseStream.class);

    /// The encoder's buffers, its compressor and the chunk in flight.
    private static final int STREAM_BYTES = 512 << 10;

    private final Context loop = Vertx.currentContext();
    private final HttpServerRequest request;
    private final EurekaResponseCache cache;
    private final ReservationQueue memory;
    private final Reservation reservation;
    private final Supplier<EurekaDocument> document;
    private int stalls;

    private EurekaResponseStream(
            HttpServerRequest request,
            EurekaResponseCache cache,
            ReservationQueue memory,
            Supplier<EurekaDocument> document) {
        this.request = request;
        this.cache = cache;
        this.memory = memory;
        this.document = document;
        this.reservation = new Reservation(STREAM_BYTES, () -> loop.runOnContext(_ -> begin()));
    }

    /// @param document called on a worker once there is memory for the stream
    static void send(
            HttpServerRequest request,
            EurekaResponseCache cache,
            ReservationQueue memory,
            Supplier<EurekaDocument> document) {
        var stream = new EurekaResponseStream(request, cache, memory, document);
        if (memory.reserve(stream.reservation)) {
            stream.begin();
        }
    }

    private void begin() {
        if (request.response().closed()) {
            memory.release(reservation);
            return;
        }
        boolean gzip = EurekaResponses.acceptsGzip(request);
        loop.executeBlocking(() -> new EurekaChunkEncoder(document.get(), cache, gzip), false)
                .onComplete(this::encodeNext, this::onFailure);
    }

    private void encodeNext(EurekaChunkEncoder encoder) {
        loop.executeBlocking(encoder::next, false)
                .onComplete(
                        chunk -> onChunk(encoder, Buffer.buffer(chunk)),
                        failure -> {
                            encoder.close();
                            onFailure(failure);
                        });
    }

    private void onChunk(EurekaChunkEncoder encoder, Buffer chunk) {
        HttpServerResponse response = request.response();
        if (response.closed()) {
            finish(encoder);
            return;
        }
        if (!response.headWritten()) {
            EurekaResponses.putHeaders(response, cache.format(), encoder.isGzipped());
            response.setChunked(!encoder.isDone());
        }
        if (encoder.isDone()) {
            finish(encoder);
            response.end(chunk);
        } else if (chunk.length() == 0) {
            encodeNext(encoder);
        } else {
            stalls = 0;
            long timer = loop.owner().setPeriodic(StallPolicy.STALL_MS, _ -> onStalled());
            response.write(chunk)
                    .andThen(_ -> loop.owner().cancelTimer(timer))
                    .onComplete(_ -> encodeNext(encoder), _ -> finish(encoder));
        }
    }

    /// Closing fails the pending write, which releases the memory.
    private void onStalled() {
        stalls++;
        if (StallPolicy.mustDisconnect(stalls, memory.hasWaiters())) {
            LOG.info(
                    "Closed connection from {}: it has stopped reading a response",
                    request.remoteAddress());
            HttpResponses.abort(request);
        }
    }

    private void finish(EurekaChunkEncoder encoder) {
        encoder.close();
        memory.release(reservation);
    }

    /// The client sees a body without its last chunk.
    private void onFailure(Throwable failure) {
        LOG.error("Failed to encode the response to {}", request.path(), failure);
        memory.release(reservation);
        request.connection().close();
    }
}
