package io.mainstay.topics.service;

import static io.mainstay.topics.service.SimulatedBroker.MS;

import io.mainstay.kernel.group.SimHost;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Set;
import java.util.function.LongSupplier;

/// Clients that compete for the lock of one partition through random nodes. Like RocketMQ's, they
/// trust a lock for half of its lease from the response on, and do not wait for an unlock.
final class SimulatedOrderlyConsumers {
    private static final long TRUSTED_MS = 500;

    private final SimulatedCluster cluster;
    private final LongSupplier nanos;
    private final long leaseMs;
    private String owner = "";
    private long ownedUntilNanos;
    int handovers;

    /// @param shortLeases plants a bug: leases end while they are trusted
    SimulatedOrderlyConsumers(SimulatedCluster cluster, LongSupplier nanos, boolean shortLeases) {
        this.cluster = cluster;
        this.nanos = nanos;
        this.leaseMs = shortLeases ? TRUSTED_MS / 10 : 2 * TRUSTED_MS;
    }

    void lockUntilHealed(String client) {
        if (!cluster.healed) {
            cluster.send(
                    broker -> broker.locks.lock("g", client, queue(broker), leaseMs),
                    granted ->
                            cluster.later(
                                    onResponse(client, granted), () -> lockUntilHealed(client)));
        }
    }

    private static List<Long> queue(SimulatedBroker broker) {
        return List.of(SimulatedCluster.topic(broker).partitionId(0));
    }

    /// Returns the time until the client's next request.
    private long onResponse(String client, @Nullable Set<Long> granted) {
        if (granted == null || granted.isEmpty()) {
            return 30 * MS;
        }
        if (!owner.equals(client)) {
            SimHost.require(
                    nanos.getAsLong() >= ownedUntilNanos,
                    "both %s and %s own the queue",
                    owner,
                    client);
            handovers++;
        }
        owner = client;
        ownedUntilNanos = nanos.getAsLong() + TRUSTED_MS * MS;
        if (cluster.random().nextBoolean()) {
            ownedUntilNanos = 0;
            cluster.send(broker -> broker.locks.unlock("g", client, queue(broker), 0), _ -> {});
        }
        return cluster.random().nextBoolean() ? MS : 3 * TRUSTED_MS * MS;
    }
}
