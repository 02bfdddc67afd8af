package io.mainstay.kernel.question;

import java.nio.ByteBuffer;

/// A kind of question.
///
/// @param number on the link, the same in all releases; see [Numbers]
/// @param timeoutMs how long an answer may take
/// @param requestCodec its bytes
/// @param responseCodec the bytes of what comes back
/// @param <Q> what is asked
/// @param <A> what is answered
public record RpcMethod<Q, A>(int number, long timeoutMs, Codec<Q> requestCodec, Codec<A> responseCodec) {

    /// Of what a person waits for.
    public static final long DEFAULT_TIMEOUT_MS = 2_000;

    /// That the question was taken, without a byte.
    public static final Codec<Boolean> ACK =
            new Codec<>() {
                @Override
                public ByteBuffer write(Boolean value) {
                    return ByteBuffer.allocate(0);
                }

                @Override
                public Boolean read(ByteBuffer bytes) {
                    return true;
                }
            };

    /// Numbers of all kinds. One that was given is never given again.
    public static final class Numbers {
        public static final int REGISTRY_HEARTBEATS = 1;
        public static final int REGISTRY_LEASES = 2;
        public static final int REGISTRY_RELEASE = 3;

        /// And the seven after it: one for each tree.
        public static final int COORDINATION_HEARTBEATS = 40;

        public static final int MESSAGING_STATS = 50;
        public static final int MESSAGING_TOPOLOGY = 51;
        public static final int MESSAGING_REPLY = 52;
        public static final int MESSAGING_REPLIES = 53;
        public static final int MESSAGING_READERS = 54;
        public static final int MESSAGING_CLIENTS = 55;
        public static final int MESSAGING_CLOSE = 56;

        public static final int LOG_GROUPS = 60;
        public static final int LOG_GROUP = 61;
        public static final int LOG_RESET = 62;
        public static final int LOG_END = 63;
        public static final int LOG_REPLICAS = 69;

        private Numbers() {}
    }

    /// How a value becomes bytes and is read again.
    public interface Codec<T> {
        ByteBuffer write(T value);

        /// Throws what it likes where the bytes are not its own.
        T read(ByteBuffer bytes);
    }
}
