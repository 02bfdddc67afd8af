package io.mainstay.head.gateway;

import io.mainstay.head.gateway.upstream.UpstreamChannel;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/// The body of one request on its way. Pieces wait here until there is a connection, and stay for a while if they may have to be sent again.
final class RequestBodyBuffer {

    /// More is neither held back nor kept: the client waits, or the request cannot be repeated.
    static final int MAX_BUFFERED_BYTES = 64 << 10;

    private boolean chunked;
    private final boolean retainForRetry;
    private final List<ByteBuf> chunks = new ArrayList<>(0);
    private int bufferedBytes;
    private boolean replayable = true;
    private boolean complete;
    private @Nullable UpstreamChannel upstream;
    private int aggregationLimit;
    private @Nullable CompletableFuture<byte @Nullable []> aggregation;

    /// @param chunked whether its length is not known in advance
    /// @param retainForRetry whether the request may be sent again
    RequestBodyBuffer(boolean chunked, boolean retainForRetry) {
        this.chunked = chunked;
        this.retainForRetry = retainForRetry;
    }

    /// @param chunk the body's to release
    void add(ByteBuf chunk) {
        UpstreamChannel channel = upstream;
        if (channel == null) {
            chunks.add(chunk);
            bufferedBytes += chunk.readableBytes();
            if (aggregation != null && bufferedBytes > aggregationLimit) {
                aggregation.complete(null);
            }
            return;
        }
        boolean retained = retainForRetry && replayable && bufferedBytes + chunk.readableBytes() <= MAX_BUFFERED_BYTES;
        if (retained) {
            bufferedBytes += chunk.readableBytes();
            chunks.add(chunk.retainedDuplicate());
        } else if (chunk.isReadable()) {
            discard();
        }
        channel.sendBody(chunk);
    }

    /// Keeps all of it here until it is complete. Before there is a connection.
    ///
    /// @param maxBytes above it there is `null` in the answer
    CompletableFuture<byte @Nullable []> aggregate(int maxBytes) {
        aggregationLimit = Math.max(aggregationLimit, maxBytes);
        if (bufferedBytes > maxBytes) {
            return CompletableFuture.completedFuture(null);
        }
        if (complete) {
            return CompletableFuture.completedFuture(bytes());
        }
        CompletableFuture<byte @Nullable []> current = aggregation;
        if (current == null || current.isDone()) {
            current = new CompletableFuture<>();
            aggregation = current;
        }
        return current;
    }

    private byte @Nullable [] bytes() {
        if (bufferedBytes > aggregationLimit) {
            return null;
        }
        byte[] bytes = new byte[bufferedBytes];
        int position = 0;
        for (ByteBuf chunk : chunks) {
            int length = chunk.readableBytes();
            chunk.getBytes(chunk.readerIndex(), bytes, position, length);
            position += length;
        }
        return bytes;
    }

    /// Another body in the place of one that is complete and was not sent yet.
    void replace(byte[] newBody) {
        chunks.forEach(ByteBuf::release);
        chunks.clear();
        chunks.add(Unpooled.wrappedBuffer(newBody));
        bufferedBytes = newBody.length;
        chunked = false;
    }

    boolean isChunked() {
        return chunked;
    }

    /// Whether so much waits that the client should, too.
    boolean isFull() {
        return upstream == null && bufferedBytes > Math.max(aggregationLimit, MAX_BUFFERED_BYTES);
    }

    void complete() {
        complete = true;
        if (aggregation != null) {
            aggregation.complete(bytes());
        }
        UpstreamChannel channel = upstream;
        if (channel != null) {
            channel.endRequest();
        }
    }

    /// Whether all of it is here, and it is nothing.
    boolean isEmpty() {
        return complete && replayable && bufferedBytes == 0;
    }

    boolean isComplete() {
        return complete;
    }

    /// Sends what there is, and what comes from now on.
    void sendTo(UpstreamChannel connection) {
        upstream = connection;
        List<ByteBuf> waiting = List.copyOf(chunks);
        waiting.forEach(chunk -> connection.sendBody(chunk.retainedDuplicate()));
        if (!retainForRetry || bufferedBytes > MAX_BUFFERED_BYTES) {
            if (!waiting.isEmpty()) {
                discard();
            }
        }
        if (complete) {
            connection.endRequest();
        }
    }

    /// The connection is gone; what comes waits for the next one.
    void detach() {
        upstream = null;
    }

    /// Whether all that came so far can be sent once more.
    boolean isReplayable() {
        return replayable;
    }

    /// It will not be sent again.
    void discard() {
        chunks.forEach(ByteBuf::release);
        chunks.clear();
        bufferedBytes = 0;
        replayable = false;
    }
}
