package io.mainstay.head.redis;

import io.mainstay.head.base.ClusterListeners;
import io.mainstay.head.tcp.TcpServer;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.Objects;

/// Applies changes of users and of the leader to connections that send no requests. Confined to one thread.
final class RedisClientMonitor {
    private static final Logger LOG = LoggerFactory.getLogger(RedisClientMonitor.class);

    static final Duration TICK_INTERVAL = Duration.ofMillis(500);

    /// Outlasts an election.
    private static final int LEADERLESS_TICKS = 10;

    private final RedisHead head;
    private final TcpServer<RedisConnection> server;
    private long userRevision;
    private ClusterListeners.@Nullable Listener master;
    private int leaderlessTicks;

    RedisClientMonitor(RedisHead head, TcpServer<RedisConnection> server) {
        this.head = head;
        this.server = server;
    }

    void tick() {
        head.stats().sample(head.router().totalCalls(), head.keyspace().localUsedBytes());
        head.stats().rejectedConnections = server.rejectedConnections();
        head.monitors().expire();
        if (head.connections().isEmpty()) {
            leaderlessTicks = 0;
            return;
        }
        long revision = head.authenticator().revision();
        if (revision != userRevision) {
            userRevision = revision;
            server.forEachConnection(RedisConnection::checkAccess);
        }
        ClusterListeners.Listener current = head.topology().master();
        if (!Objects.equals(current, master)) {
            master = current;
            server.forEachConnection(
                    connection -> connection.sentinelWatch().announceChange(connection));
        }
        // Most clients look for another node only after a disconnect.
        leaderlessTicks = head.keyspace().leader() < 0 ? leaderlessTicks + 1 : 0;
        if (leaderlessTicks > 0 && leaderlessTicks % LEADERLESS_TICKS == 0) {
            if (leaderlessTicks == LEADERLESS_TICKS) {
                LOG.warn(
                        "Disconnecting Redis clients: this node reaches no leader of the keyspace");
            }
            server.forEachConnection(RedisConnection::drain);
        }
    }
}
