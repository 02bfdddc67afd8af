package io.mainstay.coordination.service;

import io.mainstay.kernel.question.RpcMethod;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/// What the node that leads says to the sessions that another one has heard: it ends silent sessions, so it must know of them.
///
/// @param sure whether it leads
/// @param ended those that are over, or as good as that
record HeardSessions(boolean sure, List<Long> ended) {

    static final HeardSessions UNSURE = new HeardSessions(false, List.of());

    private static final RpcMethod.Codec<List<Long>> SESSIONS =
            new RpcMethod.Codec<>() {
                @Override
                public ByteBuffer write(List<Long> sessions) {
                    ByteBuffer bytes = ByteBuffer.allocate(sessions.size() * Long.BYTES);
                    sessions.forEach(bytes::putLong);
                    return bytes.flip();
                }

                @Override
                public List<Long> read(ByteBuffer bytes) {
                    List<Long> sessions = new ArrayList<>();
                    while (bytes.hasRemaining()) {
                        sessions.add(bytes.getLong());
                    }
                    return sessions;
                }
            };

    /// The answer has a byte, 1 if it is sure, and the sessions that are over. Older nodes answer with nothing at all.
    private static final RpcMethod.Codec<HeardSessions> ANSWER =
            new RpcMethod.Codec<>() {
                @Override
                public ByteBuffer write(HeardSessions said) {
                    return ByteBuffer.allocate(1 + said.ended.size() * Long.BYTES)
                            .put((byte) (said.sure ? 1 : 0))
                            .put(SESSIONS.write(said.ended))
                            .flip();
                }

                @Override
                public HeardSessions read(ByteBuffer bytes) {
                    return bytes.hasRemaining()
                            ? new HeardSessions(bytes.get() == 1, SESSIONS.read(bytes))
                            : new HeardSessions(true, List.of());
                }
            };

    /// Soon enough to ask the next leader where this one stands still.
    private static final long PATIENCE_MS = 500;

    /// What is not told is heard again soon: clients say something three times in the time of their session.
    ///
    /// @param tree its number
    static RpcMethod<List<Long>, HeardSessions> question(int tree) {
        return new RpcMethod<>(
                RpcMethod.Numbers.COORDINATION_HEARTBEATS + tree - 1, PATIENCE_MS, SESSIONS, ANSWER);
    }
}
