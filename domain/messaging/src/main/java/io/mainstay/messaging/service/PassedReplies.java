package io.mainstay.messaging.service;

import io.mainstay.common.FieldReader;
import io.mainstay.common.FieldWriter;
import io.mainstay.kernel.question.RpcMethod;
import io.mainstay.kernel.question.PeerRpc;
import io.mainstay.messaging.api.FarReplies;
import io.mainstay.messaging.message.StoredMessage;

import org.jspecify.annotations.Nullable;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/// [FarReplies] as questions, which arrive in their order: a large reply goes in pieces.
final class PassedReplies implements FarReplies {

    private static final int PIECE_BYTES = 512 << 10;

    /// Replies of which some pieces have come. Of a node that is gone the rest never comes.
    private static final int MOST_BEGUN = 256;

    /// @param reply different for each of a node's process
    /// @param bytes of the message, from where the piece before ended
    private record Piece(long reply, String name, boolean last, ByteBuffer bytes) {}

    private record Begun(int node, long reply) {}

    private static final RpcMethod<Piece, Boolean> REPLY =
            new RpcMethod<>(
                    RpcMethod.Numbers.MESSAGING_REPLY,
                    RpcMethod.DEFAULT_TIMEOUT_MS,
                    new RpcMethod.Codec<>() {
                        @Override
                        public ByteBuffer write(Piece piece) {
                            byte[] bytes = new byte[piece.bytes.remaining()];
                            piece.bytes.duplicate().get(bytes);
                            return new FieldWriter(bytes.length + 300)
                                    .number(piece.reply)
                                    .text(piece.name)
                                    .flag(piece.last)
                                    .bytes(bytes)
                                    .finish();
                        }

                        @Override
                        public Piece read(ByteBuffer bytes) {
                            FieldReader in = new FieldReader(bytes);
                            return new Piece(
                                    in.number(), in.text(), in.flag(), ByteBuffer.wrap(in.bytes()));
                        }
                    },
                    RpcMethod.ACK);

    private static final RpcMethod<String, Boolean> FIND =
            new RpcMethod<>(
                    RpcMethod.Numbers.MESSAGING_REPLIES,
                    RpcMethod.DEFAULT_TIMEOUT_MS,
                    new RpcMethod.Codec<>() {
                        @Override
                        public ByteBuffer write(String name) {
                            return new FieldWriter(300).text(name).finish();
                        }

                        @Override
                        public String read(ByteBuffer bytes) {
                            return new FieldReader(bytes).text();
                        }
                    },
                    new RpcMethod.Codec<>() {
                        @Override
                        public ByteBuffer write(Boolean there) {
                            return new FieldWriter(1).flag(there).finish();
                        }

                        @Override
                        public Boolean read(ByteBuffer bytes) {
                            return new FieldReader(bytes).flag();
                        }
                    });

    private final PeerRpc questions;
    private final AtomicLong replies;

    /// Guarded by itself.
    private final Map<Begun, ByteArrayOutputStream> begun =
            new LinkedHashMap<>() {
                @Override
                protected boolean removeEldestEntry(
                        Map.Entry<Begun, ByteArrayOutputStream> eldest) {
                    return size() > MOST_BEGUN;
                }
            };

    /// @param random where numbers of this process begin
    PassedReplies(PeerRpc questions, long random) {
        this.questions = questions;
        this.replies = new AtomicLong(random >>> 2);
    }

    @Override
    public int here() {
        return questions.transport().self();
    }

    @Override
    public void serve(Receivers receivers) {
        questions.serve(FIND, (node, name, done) -> done.accept(receivers.has(name)));
        questions.serve(
                REPLY,
                (node, piece, done) -> {
                    StoredMessage whole = received(node, piece);
                    if (whole != null) {
                        receivers.reply(piece.name, whole);
                    }
                    done.accept(true);
                });
    }

    private @Nullable StoredMessage received(int node, Piece piece) {
        Begun id = new Begun(node, piece.reply);
        synchronized (begun) {
            ByteArrayOutputStream before = begun.remove(id);
            if (before == null && piece.last) {
                return new StoredMessage(piece.bytes);
            }
            ByteArrayOutputStream all = before == null ? new ByteArrayOutputStream() : before;
            all.write(piece.bytes.array(), 0, piece.bytes.remaining());
            if (piece.last) {
                return new StoredMessage(ByteBuffer.wrap(all.toByteArray()));
            }
            begun.put(id, all);
            return null;
        }
    }

    @Override
    public void reply(int node, String name, StoredMessage message) {
        long reply = replies.incrementAndGet();
        ByteBuffer bytes = message.bytes();
        while (bytes.hasRemaining()) {
            int length = Math.min(PIECE_BYTES, bytes.remaining());
            ByteBuffer piece = bytes.slice(bytes.position(), length);
            bytes.position(bytes.position() + length);
            questions.call(
                    node, REPLY, new Piece(reply, name, !bytes.hasRemaining(), piece), taken -> {});
        }
    }

    @Override
    public void find(int node, String name, Consumer<Boolean> done) {
        questions.call(node, FIND, name, there -> done.accept(there.orElse(false)));
    }
}
