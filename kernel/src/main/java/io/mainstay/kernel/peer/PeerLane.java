package io.mainstay.kernel.peer;

import org.jspecify.annotations.Nullable;

import java.util.EnumSet;
import java.util.Set;

/// What a connection is for. Each lane has a connection of its own, so that none waits behind another.
enum PeerLane {
    /// Frames of the raft groups.
    RAFT(1),
    /// Calls, which are small.
    CALLS(2),
    /// Large things, piece by piece.
    FILES(3),
    /// One question of somebody who is no node of the cluster yet.
    JOIN(4);

    /// Those that nodes of a cluster keep open.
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
