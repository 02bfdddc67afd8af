package io.mainstay.head.redis;

import io.mainstay.head.base.ClusterListeners;
import io.mainstay.keyspace.api.Bytes;
import io.mainstay.keyspace.api.GlobPattern;
import io.mainstay.keyspace.api.SubscriptionKind;

import org.jspecify.annotations.Nullable;

import java.net.InetSocketAddress;
import java.util.LinkedHashSet;
import java.util.Objects;
import java.util.Set;

/// Sends `+switch-master` to a connection when the master differs from the one that it last knew.
/// A client therefore misses no change between its query and its subscription. Confined to the event loop.
final class SentinelWatch {
    static final int MAX_NAME_BYTES = 256;

    private static final Bytes CHANNEL = new Bytes(Bytes.latin1("+switch-master"));

    private @Nullable String queriedName;
    private @Nullable InetSocketAddress known;
    private boolean isWatching;

    void onQuery(String name, InetSocketAddress master) {
        queriedName = name;
        known = master;
    }

    void announceChange(RedisConnection connection) {
        Subscriptions subscriptions = connection.subscriptions();
        if (subscriptions.isEmpty() || (queriedName == null && !connection.isSentinelPort())) {
            return;
        }
        ClusterListeners.Listener master = RedisTopology.of(connection).master();
        boolean hasWaitedForMaster = isWatching;
        isWatching = true;
        InetSocketAddress previous = known;
        if (master == null || master.address().equals(previous)) {
            return;
        }
        known = master.address();
        if (previous == null && !hasWaitedForMaster) {
            return;
        }
        Set<String> names = new LinkedHashSet<>(connection.head().topology().masterNames());
        if (queriedName != null) {
            names.add(queriedName);
        }
        for (String name : names) {
            publish(
                    connection,
                    Bytes.latin1(
                            name
                                    + format(Objects.requireNonNullElse(previous, master.address()))
                                    + format(master.address())));
        }
    }

    private static String format(InetSocketAddress address) {
        return " " + address.getHostString() + " " + address.getPort();
    }

    private static void publish(RedisConnection connection, byte[] message) {
        if (connection.subscriptions().of(SubscriptionKind.CHANNEL).contains(CHANNEL)) {
            connection.onMessage(SubscriptionKind.CHANNEL, null, CHANNEL.array(), message);
        }
        for (Bytes pattern : connection.subscriptions().of(SubscriptionKind.PATTERN)) {
            if (GlobPattern.matches(pattern.array(), CHANNEL.array())) {
                connection.onMessage(
                        SubscriptionKind.PATTERN, pattern.array(), CHANNEL.array(), message);
            }
        }
    }
}
