package io.mainstay.kernel.peer;

import io.mainstay.platform.Clock;
import io.mainstay.platform.Threads;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/// Streams large data, such as snapshot state, from another node. It uses separate connections, so
/// that it blocks no other traffic.
///
/// The reader requests chunks in order, with a small read-ahead. It therefore receives no more than
/// it can consume, and resumes after a lost connection.
public final class PeerFileTransfer {

    static final int CHUNK_BYTES = 256 << 10;

    private final PeerCalls calls;
    private final Clock clock;
    private final SerialExecutor reader;

    /// @param calls a lane that carries no latency-sensitive traffic
    public PeerFileTransfer(PeerCalls calls, Clock clock, Threads threads) {
        this.calls = calls;
        this.clock = clock;
        this.reader = new SerialExecutor("mainstay-files", threads);
    }

    /// Provides data that does not change while other nodes read it.
    public interface Source {
        /// Reads from `position` into `target`, until that is full or the data ends. Calls are
        /// serialized on a thread that may block.
        ///
        /// @param node the requesting node
        /// @param request identifies the data
        /// @return the total size of the data
        /// @throws IOException if the data is unavailable; the requester receives the message
        long read(int node, ByteBuffer request, long position, ByteBuffer target)
                throws IOException;
    }

    /// Registers the source for one kind of call, once per kind.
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

    /// Opens a blocking stream of data from `node`. The stream is confined to one thread.
    ///
    /// @param request identifies the data, see [Source]
    /// @param timeout the time that the node may be unreachable before the stream fails
    public InputStream open(int node, CallKind kind, ByteBuffer request, Duration timeout) {
        return new PeerInputStream(calls, clock, node, kind, request, timeout);
    }
}
