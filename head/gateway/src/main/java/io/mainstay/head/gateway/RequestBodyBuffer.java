package io.mainstay.head.gateway;

import io.mainstay.common.memory.MemoryPool;
import io.mainstay.head.gateway.http1.Http1MessageReader;
import io.mainstay.head.gateway.upstream.UpstreamChannel;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/// Buffers the body of one request. Chunks wait here until there is an upstream connection, and are
/// retained if the request may be retried: a small body always, and a large one if its route
/// repeats requests and the pool has memory to spare.
final class RequestBodyBuffer {

    /// Above this limit, reading from the client pauses until there is a connection, and the body
    /// counts as large.
    static final int MAX_BUFFERED_BYTES = 64 << 10;

    /// The chunks, and the array that a filter gets.
    private static final int COPIES = 2;

    private static final int MAX_TAIL_BYTES = 16 << 10;

    private boolean chunked;
    private final boolean retainForRetry;
    private final BodyMemory memory;
    private final List<ByteBuf> chunks = new ArrayList<>(0);

    /// The last of the chunks if it is a copy of small ones. A client can send a byte at a time.
    private @Nullable ByteBuf tail;

    private int bufferedBytes;
    private boolean replayable = true;
    private boolean complete;
    private boolean isRetryPromised;
    private boolean retainsLarge;
    private @Nullable UpstreamChannel upstream;
    private int aggregationLimit;
    private @Nullable CompletableFuture<byte @Nullable []> aggregation;

    /// @param chunked whether the length is unknown in advance
    /// @param retainForRetry whether the request may be retried
    RequestBodyBuffer(boolean chunked, boolean retainForRetry, MemoryPool bodies) {
        this.memory = new BodyMemory(bodies, COPIES);
        this.chunked = chunked;
        this.retainForRetry = retainForRetry;
    }

    /// Reserves the memory that keeps the body replayable.
    ///
    /// @param length negative if it is unknown; [#add] then reserves it
    /// @return false if a small body has no such memory now. A large one is then sent once
    boolean reserveForRetry(long length) {
        isRetryPromised = length <= MAX_BUFFERED_BYTES;
        retainsLarge = replayable && (isRetryPromised || memory.tryGrowIntoSpare(length));
        return !isRetryPromised || !replayable || memory.tryGrowTo(length);
    }

    /// @param chunk this buffer takes ownership
    /// @return false if the chunk has to be kept, and there is no memory for it
    boolean add(ByteBuf chunk) {
        UpstreamChannel channel = upstream;
        if (channel == null) {
            retain(chunk);
            chunk.release();
            if (aggregation != null && bufferedBytes > aggregationLimit) {
                aggregation.complete(null);
            }
            return memory.tryGrowTo(bufferedBytes);
        }
        long bytes = (long) bufferedBytes + chunk.readableBytes();
        boolean wanted = retainForRetry && replayable;
        boolean small = bytes <= MAX_BUFFERED_BYTES;
        boolean retained = wanted && (small ? memory.tryGrowTo(bytes) : tryRetainLarge(bytes));
        if (wanted && small && !retained && isRetryPromised) {
            chunk.release();
            return false;
        }
        if (retained) {
            retain(chunk);
        } else if (chunk.isReadable()) {
            discard();
        }
        channel.sendBody(chunk);
        return true;
    }

    private void retain(ByteBuf chunk) {
        int bytes = chunk.readableBytes();
        bufferedBytes += bytes;
        if (bytes >= Http1MessageReader.SMALL_CHUNK_BYTES || chunks.isEmpty()) {
            tail = null;
            chunks.add(chunk.retainedDuplicate());
            return;
        }
        if (tail == null || tail.maxWritableBytes() < bytes) {
            tail = Unpooled.buffer(bytes, MAX_TAIL_BYTES);
            chunks.add(tail);
        }
        tail.writeBytes(chunk, chunk.readerIndex(), bytes);
    }

    private boolean tryRetainLarge(long bytes) {
        return retainsLarge && bytes <= Integer.MAX_VALUE / 2 && memory.tryGrowIntoSpare(bytes);
    }

    /// Buffers the whole body and returns it once it is complete. Must be called before there is a
    /// connection.
    ///
    /// @param maxBytes the size above which the future completes with `null`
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

    /// Replaces a body that is complete and has not been sent yet.
    void replace(byte[] newBody) {
        chunks.forEach(ByteBuf::release);
        chunks.clear();
        tail = null;
        chunks.add(Unpooled.wrappedBuffer(newBody));
        bufferedBytes = newBody.length;
        chunked = false;
    }

    boolean isChunked() {
        return chunked;
    }

    /// Whether so much is buffered that reading from the client should pause.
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

    /// Whether the body is complete and has no bytes.
    boolean isEmpty() {
        return complete && replayable && bufferedBytes == 0;
    }

    boolean isComplete() {
        return complete;
    }

    /// Sends the buffered chunks, and all later ones, to the connection.
    void sendTo(UpstreamChannel connection) {
        upstream = connection;
        List<ByteBuf> waiting = List.copyOf(chunks);
        waiting.forEach(chunk -> connection.sendBody(chunk.retainedDuplicate()));
        if (!retainForRetry || (bufferedBytes > MAX_BUFFERED_BYTES && !retainsLarge)) {
            if (!waiting.isEmpty()) {
                discard();
            }
        }
        if (complete) {
            connection.endRequest();
        }
    }

    /// Detaches the connection. Later chunks are buffered for the next one.
    void detach() {
        upstream = null;
    }

    /// Whether everything received so far can be sent again.
    boolean isReplayable() {
        return replayable;
    }

    /// Releases the buffered chunks. The body cannot be sent again afterwards.
    void discard() {
        chunks.forEach(ByteBuf::release);
        chunks.clear();
        tail = null;
        bufferedBytes = 0;
        replayable = false;
        // Its result is a copy of the body.
        aggregation = null;
        memory.close();
    }
}
