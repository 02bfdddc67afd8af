package io.mainstay.kernel.peer;

import io.mainstay.platform.Clock;
import io.mainstay.platform.Threads;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/// Large things that another node has, such as the state of a snapshot: read as streams, over connections of their own, so that nothing else waits behind them.
///
/// The reader asks for one piece after the other, a few ahead. So it takes no more than it can use, and goes on where it was when a connection ended.
public final class PeerFileTransfer {

    /// Of one piece.
    static final int CHUNK_BYTES = 256 << 10;

    private final PeerCalls calls;
    private final Clock clock;
    private final SerialExecutor reader;

    /// @param calls over connections that nobody else needs quickly
    public PeerFileTransfer(PeerCalls calls, Clock clock, Threads threads) {
        this.calls = calls;
        this.clock = clock;
        this.reader = new SerialExecutor("mainstay-files", threads);
    }

    /// Something that does not change while others read it.
    public interface Source {
        /// Reads bytes from `position` on into `target`, until that is full or there are no more. On a thread where it may block; one call after the other.
        ///
        /// @param node who asks
        /// @param request names what it wants
        /// @return bytes of the whole
        /// @throws IOException if it cannot be had: the asker gets the message
        long read(int node, ByteBuffer request, long position, ByteBuffer target)
                throws IOException;
    }

    /// Says what others can read here under that kind. Once for each.
    public void serve(CallKind kind, Source source) {
        calls.serve(
                kind,
                (node, request) -> {
                    CompletableFuture<ByteBuffer> response = new CompletableFuture<>();
                    reader.execute(() -> read(source, node, request, response));
                    return response;
                });
    }

    private static void read(
            Source source, int node, ByteBuffer request, CompletableFuture<ByteBuffer> response) {
        try {
            long position = request.getLong();
            ByteBuffer chunk = ByteBuffer.allocate(Long.BYTES + CHUNK_BYTES).position(Long.BYTES);
            long size = source.read(node, request.slice(), position, chunk);
            response.complete(chunk.flip().putLong(0, size));
        } catch (IOException | RuntimeException e) {
            response.completeExceptionally(e);
        }
    }

    /// Reads what `node` has. The stream blocks; it belongs to one thread.
    ///
    /// @param request names it, see [Source]
    /// @param timeout how long the node may be away before the stream ends with an exception
    public InputStream open(int node, CallKind kind, ByteBuffer request, Duration timeout) {
        return new PeerInputStream(calls, clock, node, kind, request, timeout);
    }
}
