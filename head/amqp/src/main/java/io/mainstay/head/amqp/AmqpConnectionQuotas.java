package io.mainstay.head.amqp;

import io.mainstay.head.amqp.wire.AmqpException;
import io.mainstay.head.amqp.wire.ReplyCode;
import io.mainstay.messaging.api.TopologyView;
import io.mainstay.messaging.api.UserLimit;
import io.mainstay.messaging.api.VhostLimit;
import io.mainstay.messaging.api.VhostView;

import java.util.HashMap;
import java.util.Map;

/// Counts open connections and channels and enforces the limits per node, virtual host and user.
/// Lowering a limit closes nothing. Thread-safe: a single lock is held for a few lookups when a
/// connection or channel opens or closes.
final class AmqpConnectionQuotas {

    private final int maxConnections;
    private final Map<String, Integer> byVhost = new HashMap<>();
    private final Map<String, Integer> byUser = new HashMap<>();
    private final Map<String, Integer> channelsByUser = new HashMap<>();
    private int connections;

    /// @param maxConnections the connection limit of the node
    AmqpConnectionQuotas(int maxConnections) {
        this.maxConnections = maxConnections;
    }

    /// Counts a new connection until [#releaseConnection] is called.
    ///
    /// @throws AmqpException 530 if a limit is reached; nothing is counted then
    synchronized void acquireConnection(String user, VhostView vhost, TopologyView view)
            throws AmqpException {
        if (connections >= maxConnections) {
            throw notAllowed(
                    "connection refused: node connection limit (%s) is reached", maxConnections);
        }
        long vhostLimit = vhost.effectiveLimit(VhostLimit.MAX_CONNECTIONS);
        if (byVhost.getOrDefault(vhost.name(), 0) >= vhostLimit) {
            throw notAllowed(
                    "access to vhost '%s' refused for user '%s': connection limit (%s) is reached",
                    vhost.name(), user, vhostLimit);
        }
        long userLimit = view.effectiveLimit(user, UserLimit.MAX_CONNECTIONS);
        if (byUser.getOrDefault(user, 0) >= userLimit) {
            throw notAllowed(
                    "connection refused for user '%s': user connection limit (%s) is reached",
                    user, userLimit);
        }
        connections++;
        add(byVhost, vhost.name(), 1);
        add(byUser, user, 1);
    }

    /// Releases a connection. Its channels are released separately.
    synchronized void releaseConnection(String user, String vhost) {
        connections--;
        add(byVhost, vhost, -1);
        add(byUser, user, -1);
    }

    /// @throws AmqpException 530 if the limit is reached; nothing is counted then
    synchronized void acquireChannel(String user, TopologyView view) throws AmqpException {
        long max = view.effectiveLimit(user, UserLimit.MAX_CHANNELS);
        if (channelsByUser.getOrDefault(user, 0) >= max) {
            throw notAllowed(
                    "number of channels opened for user '%s' has reached the maximum allowed user limit of (%s)",
                    user, max);
        }
        add(channelsByUser, user, 1);
    }

    synchronized void releaseChannel(String user) {
        add(channelsByUser, user, -1);
    }

    /// Adjusts a count and removes the entry when it reaches zero.
    private static void add(Map<String, Integer> counts, String name, int delta) {
        counts.compute(
                name,
                (key, before) -> {
                    int now = (before == null ? 0 : before) + delta;
                    return now == 0 ? null : now;
                });
    }

    private static AmqpException notAllowed(String format, Object... values) {
        return new AmqpException(ReplyCode.NOT_ALLOWED, format.formatted(values), true);
    }
}
