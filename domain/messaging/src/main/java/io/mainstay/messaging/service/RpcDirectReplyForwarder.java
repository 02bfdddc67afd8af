package io.mainstay.messaging.service;

import io.mainstay.common.codec.Encoded;
import io.mainstay.common.codec.FieldCodec;
import io.mainstay.kernel.rpc.PeerRpc;
import io.mainstay.kernel.rpc.RpcMethod;
import io.mainstay.messaging.api.DirectReplyForwarder;
import io.mainstay.messaging.message.StoredMessage;

import org.jspecify.annotations.Nullable;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/// Implements [DirectReplyForwarder] with peer RPCs, which arrive in order. A large reply is split
/// into chunks.
final class RpcDirectReplyForwarder implements DirectReplyForwarder {

    private static final int CHUNK_BYTES = 512 << 10;

    /// Bounds the partially received replies, because the remaining chunks from a failed node never
    /// arrive.
    private static final int MAX_PARTIAL_REPLIES = 256;

    /// @param reply the reply's id, unique within the sending process
    /// @param bytes the part of the message that follows the previous chunk
    @Encoded
    @SuppressWarnings("ArrayRecordComponent")
    record ReplyChunk(long reply, String name, boolean last, byte[] bytes) {}

    private record PartialReplyKey(int node, long reply) {}

    private static final RpcMethod<ReplyChunk, Boolean> REPLY_RPC =
            new RpcMethod<>(
                    RpcMethod.Numbers.MESSAGING_REPLY,
                    RpcMethod.DEFAULT_TIMEOUT_MS,
                    FieldCodec.of(ReplyChunk.class),
                    RpcMethod.ACK);

    private static final RpcMethod<String, Boolean> CHECK_CONSUMER_RPC =
            new RpcMethod<>(
                    RpcMethod.Numbers.MESSAGING_REPLIES,
                    RpcMethod.DEFAULT_TIMEOUT_MS,
                    FieldCodec.TEXT,
                    FieldCodec.FLAG);

    private final PeerRpc rpc;
    private final AtomicLong lastReplyId;

    /// Guarded by its own monitor.
    private final Map<PartialReplyKey, ByteArrayOutputStream> partialReplies =
            new LinkedHashMap<>() {
                @Override
                protected boolean removeEldestEntry(
                        Map.Entry<PartialReplyKey, ByteArrayOutputStream> eldest) {
                    return size() > MAX_PARTIAL_REPLIES;
                }
            };

    /// @param idSeed a random start for this process's reply ids
    RpcDirectReplyForwarder(PeerRpc rpc, long idSeed) {
        this.rpc = rpc;
        this.lastReplyId = new AtomicLong(idSeed >>> 2);
    }

    @Override
    public int localNodeId() {
        return rpc.transport().self();
    }

    @Override
    public void registerReceiver(LocalReplyReceiver receiver) {
        rpc.serve(
                CHECK_CONSUMER_RPC, (node, name, done) -> done.accept(receiver.hasConsumer(name)));
        rpc.serve(
                REPLY_RPC,
                (node, chunk, done) -> {
                    StoredMessage complete = reassemble(node, chunk);
                    if (complete != null) {
                        receiver.onReply(chunk.name, complete);
                    }
                    done.accept(true);
                });
    }

    private @Nullable StoredMessage reassemble(int node, ReplyChunk chunk) {
        PartialReplyKey id = new PartialReplyKey(node, chunk.reply);
        synchronized (partialReplies) {
            ByteArrayOutputStream partial = partialReplies.remove(id);
            if (partial == null && chunk.last) {
                return new StoredMessage(ByteBuffer.wrap(chunk.bytes));
            }
            ByteArrayOutputStream all = partial == null ? new ByteArrayOutputStream() : partial;
            all.writeBytes(chunk.bytes);
            if (chunk.last) {
                return new StoredMessage(ByteBuffer.wrap(all.toByteArray()));
            }
            partialReplies.put(id, all);
            return null;
        }
    }

    @Override
    public void forward(int node, String name, StoredMessage message) {
        long reply = lastReplyId.incrementAndGet();
        ByteBuffer bytes = message.bytes();
        while (bytes.hasRemaining()) {
            byte[] chunk = new byte[Math.min(CHUNK_BYTES, bytes.remaining())];
            bytes.get(chunk);
            rpc.call(
                    node,
                    REPLY_RPC,
                    new ReplyChunk(reply, name, !bytes.hasRemaining(), chunk),
                    ack -> {});
        }
    }

    @Override
    public void checkConsumer(int node, String name, Consumer<Boolean> done) {
        rpc.call(node, CHECK_CONSUMER_RPC, name, exists -> done.accept(exists.orElse(false)));
    }
}
