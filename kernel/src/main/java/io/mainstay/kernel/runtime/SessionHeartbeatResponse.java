package io.mainstay.kernel.runtime;

import io.mainstay.common.codec.Codec;
import io.mainstay.kernel.rpc.RpcMethod;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/// The leader's response to the session heartbeats that another node forwards. The leader expires
/// sessions, so it must learn of every heartbeat.
///
/// @param fromLeader whether the responding node confirmed that it is the leader
/// @param ended the sessions that have ended or are being expired
public record SessionHeartbeatResponse(boolean fromLeader, List<Long> ended) {

    static final SessionHeartbeatResponse NOT_LEADER =
            new SessionHeartbeatResponse(false, List.of());

    private static final Codec<List<Long>> REQUEST_CODEC =
            new Codec<>() {
                @Override
                public ByteBuffer encode(List<Long> sessions) {
                    ByteBuffer bytes = ByteBuffer.allocate(sessions.size() * Long.BYTES);
                    sessions.forEach(bytes::putLong);
                    return bytes.flip();
                }

                @Override
                public List<Long> decode(ByteBuffer bytes) {
                    List<Long> sessions = new ArrayList<>();
                    while (bytes.hasRemaining()) {
                        sessions.add(bytes.getLong());
                    }
                    return sessions;
                }
            };

    /// Encodes a response as one byte (1 if `fromLeader`) followed by the ended sessions. Older
    /// nodes send an empty response.
    private static final Codec<SessionHeartbeatResponse> RESPONSE_CODEC =
            new Codec<>() {
                @Override
                public ByteBuffer encode(SessionHeartbeatResponse response) {
                    return ByteBuffer.allocate(1 + response.ended.size() * Long.BYTES)
                            .put((byte) (response.fromLeader ? 1 : 0))
                            .put(REQUEST_CODEC.encode(response.ended))
                            .flip();
                }

                @Override
                public SessionHeartbeatResponse decode(ByteBuffer bytes) {
                    return bytes.hasRemaining()
                            ? new SessionHeartbeatResponse(
                                    bytes.get() == 1, REQUEST_CODEC.decode(bytes))
                            : new SessionHeartbeatResponse(true, List.of());
                }
            };

    /// Short enough to retry on the next leader if this one stalls.
    private static final long TIMEOUT_MS = 500;

    /// Returns the RPC that forwards heartbeats. A lost request is harmless, because clients send
    /// three heartbeats per session timeout.
    public static RpcMethod<List<Long>, SessionHeartbeatResponse> rpcType(int number) {
        return new RpcMethod<>(number, TIMEOUT_MS, REQUEST_CODEC, RESPONSE_CODEC);
    }
}
