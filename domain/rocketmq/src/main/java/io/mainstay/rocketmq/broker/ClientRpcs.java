package io.mainstay.rocketmq.broker;

import io.mainstay.common.codec.Codec;
import io.mainstay.common.codec.Encoded;
import io.mainstay.common.codec.FieldCodec;
import io.mainstay.common.codec.Since;
import io.mainstay.kernel.group.FormatLevel;
import io.mainstay.kernel.rpc.RpcMethod;
import io.mainstay.rocketmq.api.GroupMember;

import java.util.List;
import java.util.Map;

/// The calls between nodes about their connected clients.
final class ClientRpcs {
    /// Short, because pulls wait for it. Clients register with every node that they can reach.
    private static final long MEMBERS_TIMEOUT_MS = 500;

    private static final long CLIENT_TIMEOUT_MS = 10_000;

    /// @param ageMs the time since the member's heartbeat
    @Encoded
    record Sighting(GroupMember member, long ageMs) {}

    /// @param frame a request of the remoting protocol
    @SuppressWarnings("ArrayRecordComponent")
    @Encoded
    record ClientRequest(GroupKey group, String clientId, byte[] frame) {}

    /// @param offsets by partition id
    @Encoded
    record OffsetsReset(GroupKey group, Map<Long, Long> offsets) {
        /// The offset of a reset that no member is to follow.
        static final long UNANNOUNCED = Long.MAX_VALUE;
    }

    /// @param topic its number
    @Encoded
    @Since(FormatLevel.V0_4)
    record GroupTopic(GroupKey group, int topic) {}

    /// @param offset the one that a member pulls next
    /// @param ageMs the time since its latest pull
    @Encoded
    @Since(FormatLevel.V0_4)
    record PullOffset(int queue, long offset, long ageMs) {}

    private static final Codec<GroupKey> KEY = FieldCodec.of(GroupKey.class);

    static final RpcMethod<GroupKey, List<Sighting>> MEMBERS =
            new RpcMethod<>(
                    RpcMethod.Numbers.ROCKETMQ_MEMBERS,
                    MEMBERS_TIMEOUT_MS,
                    KEY,
                    FieldCodec.of(Sighting.class).list());

    static final RpcMethod<GroupKey, Boolean> MEMBERS_CHANGED =
            new RpcMethod<>(
                    RpcMethod.Numbers.ROCKETMQ_MEMBERS_CHANGED,
                    RpcMethod.DEFAULT_TIMEOUT_MS,
                    KEY,
                    RpcMethod.ACK);

    /// The response is the client's frame, or empty if the client is not connected or did not respond.
    static final RpcMethod<ClientRequest, byte[]> CLIENT_REQUEST =
            new RpcMethod<>(
                    RpcMethod.Numbers.ROCKETMQ_CLIENT_REQUEST,
                    CLIENT_TIMEOUT_MS,
                    FieldCodec.of(ClientRequest.class),
                    FieldCodec.BYTES);

    /// Makes a node ignore the stale commits of its push consumers, and responds when their earlier
    /// ones have ended.
    static final RpcMethod<OffsetsReset, Boolean> OFFSETS_RESET =
            new RpcMethod<>(
                    RpcMethod.Numbers.ROCKETMQ_OFFSETS_RESET,
                    RpcMethod.DEFAULT_TIMEOUT_MS,
                    FieldCodec.of(OffsetsReset.class),
                    RpcMethod.ACK);

    static final RpcMethod<GroupTopic, List<PullOffset>> PULL_OFFSETS =
            new RpcMethod<>(
                    RpcMethod.Numbers.ROCKETMQ_PULL_OFFSETS,
                    MEMBERS_TIMEOUT_MS,
                    FieldCodec.of(GroupTopic.class),
                    FieldCodec.of(PullOffset.class).list());

    private ClientRpcs() {}
}
