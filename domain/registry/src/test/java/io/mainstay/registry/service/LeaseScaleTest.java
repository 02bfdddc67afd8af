package io.mainstay.registry.service;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.registry.api.LeaseTerms;
import io.mainstay.registry.lease.ProtectionConfig;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests leases in clusters that have more nodes than voters, in virtual time.
class LeaseScaleTest {
    private static final LeaseTerms LEASE = new LeaseTerms(1_000, 3_000);
    private int batches;

    /// Each node gets a client of each raft group.
    private SimulatedLeaseCluster cluster(int size) {
        SimulatedLeaseCluster cluster =
                new SimulatedLeaseCluster(
                        size,
                        ProtectionConfig.DEFAULT,
                        batch -> {
                            batches++;
                            return batch;
                        });
        for (int group = 0; group < SimulatedLeaseCluster.GROUPS; group++) {
            for (int node = 1; node <= size; node++) {
                cluster.add(SimulatedLeaseCluster.serviceIn(group, 0), "i" + node, LEASE, node);
            }
        }
        cluster.run(2_000);
        return cluster;
    }

    @ParameterizedTest
    @ValueSource(ints = {10, 30})
    void trafficGrowsLinearlyAndLeasesStillExpire(int size) {
        SimulatedLeaseCluster cluster = cluster(size);
        var victim = cluster.add("ORDERS", "victim", LEASE, size);
        victim.isDead = true;
        batches = 0;

        cluster.run(10_000);

        int pairs = 5 * (size - 1) + (size - 5) * 5;
        assertThat(batches).isEqualTo(100 * pairs);
        assertThat(cluster.evictedAt).containsOnlyKeys(victim.key);
        assertThat(cluster.leases(size).protection().global().expected())
                .isEqualTo(size * SimulatedLeaseCluster.GROUPS);
    }

    @Test
    void heartbeatsQueuedForAReplacedVoterReachItsSuccessor() {
        SimulatedLeaseCluster cluster = cluster(8);
        cluster.setStalled(5, true);
        cluster.run(1_500);
        cluster.voters.remove(5);
        cluster.voters.add(6);
        cluster.lead(4, 6);
        cluster.setStalled(5, false);

        cluster.run(30_000);

        assertThat(cluster.evictedAt).isEmpty();
        assertThat(cluster.leases(8).protection().global().missing()).isZero();
    }
}
