package io.mainstay.coordination.service;

import io.mainstay.kernel.question.RpcMethod;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/// What the node that leads says to the sessions that another one has heard: it ends silent
/// sessions, so it must know of them.
///
/// @param fromLeader whether it leads
/// @param ended those that are over, or as good as that
record SessionHeartbeatResponse(boolean fromLeader, List<Long> ended) {

    static final SessionHeartbeatResponse NOT_LEADER = new SessionHeartbeatResponse(false, List.of());

    private static final RpcMethod.Codec<List<Long>> REQUEST_CODEC =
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
    private static final RpcMethod.Codec<SessionHeartbeatResponse> RESPONSE_CODEC =
            new RpcMethod.Codec<>() {
                @Override
                public ByteBuffer write(SessionHeartbeatResponse response) {
                    return ByteBuffer.allocate(1 + response.ended.size() * Long.BYTES)
                            .put((byte) (response.fromLeader ? 1 : 0))
                            .put(REQUEST_CODEC.write(response.ended))
                            .flip();
                }

                @Override
                public SessionHeartbeatResponse read(ByteBuffer bytes) {
                    return bytes.hasRemaining()
                            ? new SessionHeartbeatResponse(bytes.get() == 1, REQUEST_CODEC.read(bytes))
                            : new SessionHeartbeatResponse(true, List.of());
                }
            };

    /// Soon enough to ask the next leader where this one stands still.
    private static final long TIMEOUT_MS = 500;

    /// What is not told is heard again soon: clients say something three times in the time of their session.
    ///
    /// @param tree its number
    static RpcMethod<List<Long>, SessionHeartbeatResponse> rpcType(int tree) {
        return new RpcMethod<>(
                RpcMethod.Numbers.COORDINATION_HEARTBEATS + tree - 1, TIMEOUT_MS, REQUEST_CODEC, RESPONSE_CODEC);
    }
}
