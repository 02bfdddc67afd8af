package io.mainstay.kernel.peer;

import io.mainstay.kernel.group.transport.ShardLayout;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;

/// The purpose of a peer connection. Each lane has its own connection, which avoids head-of-line
/// blocking between lanes.
///
/// @param index distinguishes the lanes of one kind, from 0
record PeerLane(Kind kind, int index) {
    static final PeerLane RAFT = new PeerLane(Kind.RAFT, 0);
    static final PeerLane CALLS = new PeerLane(Kind.CALLS, 0);
    static final PeerLane FILES = new PeerLane(Kind.FILES, 0);
    static final PeerLane JOIN = new PeerLane(Kind.JOIN, 0);
    static final PeerLane QUEUES = new PeerLane(Kind.QUEUES, 0);
    static final PeerLane RAFT_KEYS = new PeerLane(Kind.RAFT_KEYS, 0);

    /// The max number of lanes that one member keeps open to another.
    static final int MAX_MEMBER_LANES =
            memberLanes(
                            new PeerThreads(
                                    new ShardLayout(ShardLayout.MAX_DATA_SHARDS),
                                    PeerThreads.MAX_LINK_THREADS))
                    .size();

    /// Each kind has a range of the codes that are sent in a [PeerHello].
    enum Kind {
        /// Raft frames of the control shard, and of any shard whose own lane is not connected.
        RAFT(1, 1),
        /// Small calls.
        CALLS(2, 1),
        /// Chunked transfers of large data.
        FILES(3, 1),
        /// A single request from a node that is not a member yet.
        JOIN(4, 1),
        /// Calls of [CallKind#QUEUES], which carry messages.
        QUEUES(5, 1),
        /// Raft frames of the keyspace shard.
        RAFT_KEYS(6, 1),
        /// Raft frames of one data shard of the connecting node.
        RAFT_DATA(32, ShardLayout.MAX_DATA_SHARDS),
        /// Large responses to the raft requests of other lanes.
        RAFT_BULK(64, PeerThreads.MAX_LINK_THREADS);

        private final int firstCode;
        private final int count;

        Kind(int firstCode, int count) {
            this.firstCode = firstCode;
            this.count = count;
        }
    }

    /// Returns the lanes that a member keeps open to each other member.
    static List<PeerLane> memberLanes(PeerThreads threads) {
        List<PeerLane> lanes = new ArrayList<>(List.of(CALLS, FILES));
        for (int shard = 0; shard < threads.shards().size(); shard++) {
            lanes.add(ofShard(shard));
        }
        for (int i = 0; i < threads.linkThreads(); i++) {
            lanes.add(new PeerLane(Kind.RAFT_BULK, i));
        }
        if (threads.linkThreads() > 0) {
            lanes.add(QUEUES);
            lanes.add(RAFT_KEYS);
        }
        return lanes;
    }

    static PeerLane ofShard(int shard) {
        return shard == ShardLayout.CONTROL_SHARD ? RAFT : new PeerLane(Kind.RAFT_DATA, shard - 1);
    }

    static @Nullable PeerLane of(byte code) {
        for (Kind kind : Kind.values()) {
            if (code >= kind.firstCode && code < kind.firstCode + kind.count) {
                return new PeerLane(kind, code - kind.firstCode);
            }
        }
        return null;
    }

    byte code() {
        return (byte) (kind.firstCode + index);
    }

    /// Whether the lane connects only while [#CALLS] is connected.
    boolean isExtra() {
        return kind.firstCode >= Kind.QUEUES.firstCode;
    }
}
