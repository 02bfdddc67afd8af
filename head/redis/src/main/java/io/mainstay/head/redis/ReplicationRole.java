package io.mainstay.head.redis;

import io.mainstay.head.base.ClusterListeners;
import io.mainstay.keyspace.api.Reply;

import org.jspecify.annotations.Nullable;

import java.util.stream.Stream;

/// This node's role in `ROLE` and `INFO`. The master lists no replicas, because Redisson would
/// otherwise send `WAIT` after every lock.
///
/// @param host that of the master, like `port`, which is 0 while this node knows none
record ReplicationRole(boolean isMaster, String host, int port) {
    static ReplicationRole of(RedisConnection connection) {
        RedisTopology topology = connection.head().topology();
        if (SlotMasters.isSplit(connection)) {
            ClusterListeners.Listener master = SlotMasters.of(connection).masterOf(topology.self());
            return of(master != null && master.node() == topology.self(), master);
        }
        return of(topology.isMaster(), topology.master());
    }

    private static ReplicationRole of(
            boolean isMaster, ClusterListeners.@Nullable Listener master) {
        return master == null
                ? new ReplicationRole(isMaster, "0.0.0.0", 0)
                : new ReplicationRole(
                        isMaster, master.address().getHostString(), master.address().getPort());
    }

    Reply toReply() {
        return isMaster
                ? Replies.array("master", 0, Reply.EMPTY_ARRAY)
                : Replies.array("slave", host, port, port == 0 ? "connect" : "connected", 0);
    }

    Stream<String> fields() {
        return Stream.concat(
                isMaster
                        ? Stream.of("role:master")
                        : Stream.of(
                                "role:slave",
                                "master_host:" + host,
                                "master_port:" + port,
                                "master_link_status:" + (port == 0 ? "down" : "up"),
                                "master_sync_in_progress:0",
                                "slave_repl_offset:0",
                                "slave_priority:100",
                                "slave_read_only:0"),
                Stream.of("connected_slaves:0", "master_repl_offset:0"));
    }
}
