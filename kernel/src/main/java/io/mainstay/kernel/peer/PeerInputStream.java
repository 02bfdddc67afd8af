package io.mainstay.kernel.peer;

import io.mainstay.kernel.peer.PeerCallException.Reason;
import io.mainstay.platform.Clock;

import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;

/// Reads data from another node in chunks. See [PeerFileTransfer#open].
final class PeerInputStream extends InputStream {

    /// The number of chunks that are requested in advance.
    private static final int READ_AHEAD_CHUNKS = 4;

    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(10);
    private static final long RETRY_BACKOFF_MS = 100;

    private final PeerCalls calls;
    private final Clock clock;
    private final int node;
    private final CallKind kind;
    private final ByteBuffer request;
    private final long timeoutNanos;
    private final Queue<CompletableFuture<ByteBuffer>> pendingChunks = new ArrayDeque<>();

    /// Received bytes that the caller has not read yet.
    private ByteBuffer chunk = ByteBuffer.allocate(0);

    /// The position of the next chunk.
    private long position;

    /// The total size; -1 until the first chunk has arrived.
    private long size = -1;

    PeerInputStream(
            PeerCalls calls,
            Clock clock,
            int node,
            CallKind kind,
            ByteBuffer request,
            Duration timeout) {
        this.calls = calls;
        this.clock = clock;
        this.node = node;
        this.kind = kind;
        this.request = request;
        this.timeoutNanos = timeout.toNanos();
    }

    @Override
    public int read() throws IOException {
        byte[] one = new byte[1];
        return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
    }

    @Override
    public int read(byte[] target, int offset, int length) throws IOException {
        if (length == 0) {
            return 0;
        }
        while (!chunk.hasRemaining()) {
            if (size >= 0 && position >= size) {
                return -1;
            }
            chunk = nextChunk();
        }
        int read = Math.min(length, chunk.remaining());
        chunk.get(target, offset, read);
        return read;
    }

    private ByteBuffer nextChunk() throws IOException {
        long start = clock.nanoTime();
        while (true) {
            requestAhead();
            try {
                return acceptChunk(pendingChunks.remove().get());
            } catch (ExecutionException e) {
                // The other pending requests have failed too, or will be resent.
                pendingChunks.clear();
                Throwable cause = e.getCause() == null ? e : e.getCause();
                if (!isRetriable(cause) || clock.nanoTime() - start >= timeoutNanos) {
                    throw new IOException(cause.getMessage(), cause);
                }
                backOff();
            } catch (InterruptedException e) {
                throw interrupted();
            }
        }
    }

    private static boolean isRetriable(Throwable failure) {
        return failure instanceof PeerCallException call && call.reason() != Reason.REJECTED;
    }

    private static void backOff() throws InterruptedIOException {
        try {
            Thread.sleep(RETRY_BACKOFF_MS);
        } catch (InterruptedException e) {
            throw interrupted();
        }
    }

    private static InterruptedIOException interrupted() {
        Thread.currentThread().interrupt();
        return new InterruptedIOException("Interrupted while reading from another node");
    }

    /// Requests only one chunk until the total size is known.
    private void requestAhead() {
        int window = size < 0 ? 1 : READ_AHEAD_CHUNKS;
        while (pendingChunks.size() < window) {
            long next = position + (long) pendingChunks.size() * PeerFileTransfer.CHUNK_BYTES;
            if (size >= 0 && next >= size) {
                return;
            }
            ByteBuffer chunkRequest =
                    ByteBuffer.allocate(Long.BYTES + request.remaining())
                            .putLong(next)
                            .put(request.duplicate())
                            .flip();
            pendingChunks.add(
                    calls.call(node, kind, chunkRequest, CALL_TIMEOUT).toCompletableFuture());
        }
    }

    private ByteBuffer acceptChunk(ByteBuffer response) throws IOException {
        long totalSize = response.getLong();
        long expected = Math.min(PeerFileTransfer.CHUNK_BYTES, totalSize - position);
        if (size >= 0 && totalSize != size || response.remaining() != expected) {
            throw new IOException("The data on node " + node + " changed while it was being read");
        }
        size = totalSize;
        position += expected;
        return response;
    }
}
