package io.mainstay.kernel.runtime;

import io.mainstay.common.codec.Encoded;
import io.mainstay.common.codec.FieldCodec;
import io.mainstay.kernel.rpc.PeerRpc;
import io.mainstay.kernel.rpc.RpcMethod;
import io.mainstay.platform.Clock;

import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/// Transfers replies that exceed one RPC. The serving node keeps such a reply briefly, and the
/// caller fetches it in chunks. Thread-safe.
final class LargeResponses {
    /// One reply is always admitted, whatever its size.
    private static final long MAX_KEPT_BYTES = 64L << 20;

    private static final long TIMEOUT_MS = 10_000;

    @Encoded
    record ChunkRequest(long id, int position) {}

    /// The response is empty if the reply has expired.
    static final RpcMethod<ChunkRequest, byte[]> CHUNK =
            new RpcMethod<>(
                    RpcMethod.Numbers.SERVICE_RESPONSE_CHUNK,
                    TIMEOUT_MS,
                    FieldCodec.of(ChunkRequest.class),
                    FieldCodec.BYTES);

    private record Kept(ByteBuffer reply, long usedAt) {}

    private final PeerRpc rpc;
    private final Clock clock;

    /// By id. Guarded by this object, like `nextId`.
    private final Map<Long, Kept> kept = new HashMap<>();

    /// Starts at the time, so that a restarted node does not reuse an id.
    private long nextId;

    LargeResponses(PeerRpc rpc, Clock clock) {
        this.rpc = rpc;
        this.clock = clock;
        this.nextId = clock.wallMs() << 10;
        rpc.serve(CHUNK, (_, request, done) -> done.accept(chunk(request)));
    }

    /// Returns the response that carries the reply or refers to it.
    ServiceResponse responseWith(ByteBuffer reply) {
        return reply.remaining() <= RemoteReplicas.MAX_PAYLOAD_BYTES
                ? new ServiceResponse.Applied(RemoteReplicas.toArray(reply))
                : keep(reply.slice());
    }

    private synchronized ServiceResponse keep(ByteBuffer reply) {
        long keptBytes = kept.values().stream().mapToLong(each -> each.reply.limit()).sum();
        if (keptBytes > 0 && keptBytes + reply.limit() > MAX_KEPT_BYTES) {
            return new ServiceResponse.Unknown(
                    "Response of %d bytes dropped: large responses to other nodes take %d of %d bytes"
                            .formatted(reply.limit(), keptBytes, MAX_KEPT_BYTES));
        }
        kept.put(nextId, new Kept(reply, clock.nanoTime()));
        return new ServiceResponse.Large(nextId++, reply.limit());
    }

    private synchronized byte[] chunk(ChunkRequest request) {
        Kept found = kept.remove(request.id);
        if (found == null) {
            return new byte[0];
        }
        int left = found.reply.limit() - request.position;
        int length = Math.min(left, RemoteReplicas.MAX_PAYLOAD_BYTES);
        if (length < left) {
            kept.put(request.id, new Kept(found.reply, clock.nanoTime()));
        }
        return RemoteReplicas.toArray(found.reply.slice(request.position, length));
    }

    /// Drops the replies that their callers have stopped fetching.
    synchronized void expire() {
        long now = clock.nanoTime();
        kept.values()
                .removeIf(each -> now - each.usedAt > TimeUnit.MILLISECONDS.toNanos(TIMEOUT_MS));
    }

    /// Fetches a reply that another node keeps.
    void fetch(int node, ServiceResponse.Large large, Consumer<ByteBuffer> done, Runnable failed) {
        fetchRest(node, large.id(), ByteBuffer.allocate(large.bytes()), done, failed);
    }

    private void fetchRest(
            int node, long id, ByteBuffer reply, Consumer<ByteBuffer> done, Runnable failed) {
        rpc.call(
                node,
                CHUNK,
                new ChunkRequest(id, reply.position()),
                chunk -> {
                    if (chunk.length == 0 || chunk.length > reply.remaining()) {
                        failed.run();
                    } else if (reply.put(chunk).hasRemaining()) {
                        fetchRest(node, id, reply, done, failed);
                    } else {
                        done.accept(reply.flip());
                    }
                },
                _ -> failed.run());
    }
}
