package io.mainstay.kernel.peer;

import org.jspecify.annotations.Nullable;

import java.util.EnumSet;
import java.util.Set;

/// The purpose of a peer connection. Each lane has its own connection, which avoids head-of-line
/// blocking between lanes.
enum PeerLane {
    /// Raft frames.
    RAFT(1),
    /// Small calls.
    CALLS(2),
    /// Chunked transfers of large data.
    FILES(3),
    /// A single request from a node that is not a member yet.
    JOIN(4);

    /// The lanes that members keep open to each other.
    static final Set<PeerLane> MEMBER_LANES = EnumSet.of(RAFT, CALLS, FILES);

    final byte code;

    PeerLane(int code) {
        this.code = (byte) code;
    }

    static @Nullable PeerLane of(byte code) {
        for (PeerLane lane : values()) {
            if (lane.code == code) {
                return lane;
            }
        }
        return null;
    }
}
