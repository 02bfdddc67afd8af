package io.mainstay.registry.service;

import io.mainstay.registry.api.LeaseTerms;
import io.mainstay.registry.lease.ProtectionConfig;
import io.mainstay.registry.relay.HeartbeatBatch;
import io.mainstay.registry.service.SimulatedLeaseCluster.Client;

import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/// Injects a random mix of latency, partitions, stalls, leader changes, client moves and client
/// deaths, each within what a cluster must tolerate.
final class LeaseFaultSimulation {

    private static final LeaseTerms LEASE = new LeaseTerms(1_000, 3_000);
    private static final int SERVICES = 6;
    private static final int CLIENTS_PER_SERVICE = 4;
    private static final int EVENTS = 30;

    private final SplittableRandom random;
    private final SimulatedLeaseCluster cluster;

    /// The events with their times in ms, for diagnosing a failure.
    private final List<String> history = new ArrayList<>();

    private LeaseFaultSimulation(long seed, UnaryOperator<HeartbeatBatch> tamperer) {
        random = new SplittableRandom(seed);
        cluster =
                new SimulatedLeaseCluster(3, ProtectionConfig.DEFAULT.withEnabled(false), tamperer);
    }

    /// Runs one seed and returns the violations: live instances that were evicted, and dead ones
    /// that were not.
    ///
    /// @param tamperer see [SimulatedLeaseCluster]
    static List<String> run(long seed, UnaryOperator<HeartbeatBatch> tamperer) {
        return new LeaseFaultSimulation(seed, tamperer).run();
    }

    private List<String> run() {
        for (int s = 0; s < SERVICES; s++) {
            String name = SimulatedLeaseCluster.serviceIn(s % SimulatedLeaseCluster.GROUPS, s);
            for (int i = 0; i < CLIENTS_PER_SERVICE; i++) {
                cluster.add(name, "i" + i, LEASE, 1 + i % 3).session = name + i;
            }
        }
        for (int i = 0; i < EVENTS; i++) {
            int node = 1 + random.nextInt(3);
            injectFault(node);
            cluster.run(100 + random.nextInt(1_500));
            cluster.setStalled(node, false);
            cluster.link.heal();
            cluster.run(random.nextInt(3_000));
        }
        cluster.link.delay(0);
        cluster.run(30_000);
        List<String> violations = new ArrayList<>();
        for (Client client : cluster.clients.values()) {
            boolean evicted = cluster.evictedAt.containsKey(client.key);
            if (evicted != client.isDead) {
                violations.add(
                        evicted
                                ? "%s is alive but was evicted at %d; its last heartbeat was at %d"
                                        .formatted(
                                                client.key,
                                                cluster.evictedAt.get(client.key),
                                                client.lastHeartbeat)
                                : client.key + " is dead but was not evicted");
            }
        }
        return violations.isEmpty()
                ? violations
                : Stream.of(violations, history).flatMap(List::stream).toList();
    }

    private void trace(String format, Object... parts) {
        history.add(cluster.now() + ": " + format.formatted(parts));
    }

    private void injectFault(int node) {
        int next = 1 + node % 3;
        switch (random.nextInt(6)) {
            case 0 -> {
                int ms = random.nextInt(800);
                trace("all links have a latency of %d ms", ms);
                cluster.link.delay(ms);
            }
            case 1 -> {
                trace("node %d cannot reach %d", node, next);
                cluster.link.partition(node, next);
            }
            case 2 -> {
                trace("node %d stalls", node);
                cluster.setStalled(node, true);
            }
            case 3 -> {
                int group = random.nextInt(SimulatedLeaseCluster.GROUPS);
                trace("node %d leads group %d", node, group);
                cluster.lead(group, node);
            }
            case 4 -> at(node).stream().limit(3).forEach(client -> move(client, next));
            default -> {
                List<Client> clients = at(node);
                if (!clients.isEmpty()) {
                    Client victim = clients.get(random.nextInt(clients.size()));
                    trace("%s dies", victim.key);
                    victim.isDead = true;
                }
            }
        }
    }

    private List<Client> at(int node) {
        return cluster.clients.values().stream().filter(one -> one.node == node).toList();
    }

    /// Moves a client to a new session on another node. The old session ends a moment later.
    private void move(Client client, int to) {
        int before = client.node;
        String old = client.session;
        String fresh = old + "'";
        trace("%s moves from node %d to %d", client.key, before, to);
        client.node = to;
        client.session = fresh;
        client.nextHeartbeat = cluster.now();
        cluster.run(100);
        cluster.endSession(client, before, old);
    }
}
