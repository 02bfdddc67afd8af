package io.mainstay.registry.service;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.registry.api.LeaseTerms;
import io.mainstay.registry.api.LeaseView;
import io.mainstay.registry.api.ProtectionView;
import io.mainstay.registry.api.ServiceName;
import io.mainstay.registry.lease.PeerHeartbeatTracker;
import io.mainstay.registry.lease.ProtectionConfig;
import io.mainstay.registry.service.SimulatedLeaseCluster.Client;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.stream.IntStream;

/// Tests lease expiry in a cluster whose nodes forward heartbeats to each other. Uses virtual time,
/// in milliseconds.
class LeaseClusterTest {
    private static final LeaseTerms SHORT = new LeaseTerms(1_000, 3_000);
    private static final LeaseTerms LONG = new LeaseTerms(5_000, 15_000);
    private static final LeaseTerms TIGHT = new LeaseTerms(1_000, 1_500);
    private static final ProtectionConfig OFF = ProtectionConfig.DEFAULT.withEnabled(false);

    private SimulatedLeaseCluster cluster = new SimulatedLeaseCluster(3, OFF);

    /// Each node has clients of each service.
    private void populate(int services, int each, LeaseTerms lease) {
        for (int s = 0; s < services; s++) {
            String name = SimulatedLeaseCluster.serviceIn(s % SimulatedLeaseCluster.GROUPS, s);
            for (int i = 0; i < each; i++) {
                cluster.add(name, "i" + i, lease, 1 + i % 3);
            }
        }
    }

    private List<Client> at(int node) {
        return cluster.clients.values().stream().filter(one -> one.node == node).toList();
    }

    private long livedFor(Client client) {
        return Objects.requireNonNull(cluster.evictedAt.get(client.key)) - client.lastHeartbeat;
    }

    /// Holds for any latency between the nodes.
    @ParameterizedTest
    @ValueSource(longs = {0, 50, 300, 1_200})
    void heartbeatsAtAnyNodeRenewLeaseAndOtherLeasesExpire(long delayMs) {
        cluster.link.delay(delayMs);
        populate(6, 6, SHORT);
        cluster.run(10_000);
        Client victim = at(2).get(3);
        victim.isDead = true;
        cluster.run(30_000);
        assertThat(cluster.evictedAt).containsOnlyKeys(victim.key);
        assertThat(livedFor(victim)).isBetween(3_000L, 3_300 + 3 * delayMs);
    }

    /// Clients detect the failure after a delay, and back off.
    @ParameterizedTest
    @CsvSource({"3, 500", "3, 3000", "3, 7000", "1, 500", "1, 7000"})
    void clientsOfFailedNodeSurviveFailover(int failedNode, long failoverMs) {
        populate(6, 6, SHORT);
        cluster.run(10_000);
        List<Client> homeless = at(failedNode);
        Client lost = homeless.getFirst();
        lost.isDead = true;
        cluster.kill(failedNode, 2);
        cluster.run(failoverMs);
        homeless.forEach(client -> client.node = 2);
        cluster.run(60_000);
        assertThat(cluster.evictedAt).containsOnlyKeys(lost.key);
        assertThat(livedFor(lost))
                .isLessThan(1_000 + PeerHeartbeatTracker.PEER_TIMEOUT_MS + 3_000 + 6_000 + 300);
    }

    @Test
    void flappingNodeDoesNotKeepDeadInstancesAlive() {
        populate(6, 6, SHORT);
        cluster.run(5_000);
        at(3).forEach(client -> client.isDead = true);
        for (int i = 0; i < 10; i++) {
            cluster.link.partition(3, 1);
            cluster.link.partition(3, 2);
            cluster.run(2_500);
            cluster.link.heal();
            cluster.run(1_000);
        }
        assertThat(cluster.evictedAt).hasSize(12);
        assertThat(cluster.wronglyEvicted()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(longs = {400, 1_500, 4_000, 8_000})
    void clientsOfStalledNodeAreNotEvicted(long stallMs) {
        populate(6, 6, SHORT);
        cluster.run(5_000);
        cluster.setStalled(3, true);
        cluster.run(stallMs);
        cluster.setStalled(3, false);
        cluster.run(30_000);
        assertThat(cluster.evictedAt).isEmpty();
    }

    @Test
    void leaderChangesEvictOnlyDeadInstances() {
        populate(6, 6, SHORT);
        SplittableRandom random = new SplittableRandom(7);
        for (int i = 0; i < 40; i++) {
            cluster.run(500 + random.nextInt(3_000));
            cluster.lead(random.nextInt(SimulatedLeaseCluster.GROUPS), 1 + random.nextInt(3));
        }
        assertThat(cluster.evictedAt).isEmpty();
        Client victim = at(1).getFirst();
        victim.isDead = true;
        cluster.run(4_000);
        assertThat(cluster.evictedAt).containsOnlyKeys(victim.key);
    }

    /// The session end on the old node arrives late, immediately, or concurrently with the first
    /// batches of the new node.
    @ParameterizedTest
    @CsvSource({"2000, 0", "2000, 300", "0, 0", "0, 300", "100, 700"})
    void aClientThatMovesKeepsItsInstance(long graceMs, long delayMs) {
        cluster.link.delay(delayMs);
        for (int group = 0; group < SimulatedLeaseCluster.GROUPS; group++) {
            Client client =
                    cluster.add(
                            SimulatedLeaseCluster.serviceIn(group, group),
                            "moving",
                            SHORT,
                            1 + group % 3);
            client.session = "a" + group;
        }
        cluster.run(5_350);
        for (Client client : cluster.clients.values()) {
            int before = client.node;
            String session = client.session;
            client.node = 1 + before % 3;
            client.session = session + "b";
            client.nextHeartbeat = cluster.now();
            cluster.run(graceMs + 100);
            cluster.endSession(client, before, session);
        }
        cluster.run(20_000);
        assertThat(cluster.evictedAt).isEmpty();
    }

    @Test
    void sessionEndEvictsInstanceOnAnyLeader() {
        for (int group = 0; group < SimulatedLeaseCluster.GROUPS; group++) {
            cluster.add(SimulatedLeaseCluster.serviceIn(group, group), "s", SHORT, 2).session =
                    "s" + group;
        }
        cluster.run(3_000);
        for (Client client : cluster.clients.values()) {
            client.isDead = true;
            cluster.endSession(client, 2);
        }
        cluster.run(500);
        assertThat(cluster.evictedAt).hasSize(SimulatedLeaseCluster.GROUPS);
    }

    /// The old node's batch is delayed, so it appears to be the newer one.
    @Test
    void delayedBatchDoesNotMoveLeaseBack() {
        cluster.link.delay(1, 3, 700);
        Client client = cluster.add(SimulatedLeaseCluster.serviceIn(2, 0), "moving", LONG, 1);
        client.session = "a";
        cluster.run(10_000);
        client.nextHeartbeat = cluster.now();
        cluster.run(100);
        client.node = 2;
        client.session = "b";
        client.nextHeartbeat = cluster.now();
        cluster.run(100);
        cluster.endSession(client, 1, "a");
        cluster.run(30_000);
        assertThat(cluster.evictedAt).isEmpty();
    }

    /// The client has left node 1, which stalled and then reads heartbeats buffered in its socket.
    /// At that moment node 2, which the client now uses, is isolated.
    @ParameterizedTest
    @CsvSource({"3, 3, 300", "3, 3, -700", "2, 3, 300", "2, 3, -700", "2, 1, 300", "2, 1, -700"})
    void sessionEndAfterBufferedHeartbeatsDoesNotEvict(
            int leader, int successor, long cutBeforeMs) {
        Client client = cluster.add(SimulatedLeaseCluster.serviceIn(0, 0), "moving", SHORT, 1);
        client.session = "a";
        cluster.lead(0, leader);
        cluster.run(5_000);
        cluster.setStalled(1, true);
        cluster.run(3_000);
        client.node = 2;
        client.session = "b";
        cluster.run(10_000);
        cluster.setStalled(1, false);
        cluster.run(500);
        if (cutBeforeMs > 0) {
            cluster.isolate(2, successor);
            cluster.run(cutBeforeMs);
        }
        client.nextHeartbeat = cluster.now() + 1_000;
        cluster.receiveHeartbeat(1, client, "a");
        if (cutBeforeMs < 0) {
            cluster.run(-cutBeforeMs);
            cluster.isolate(2, successor);
        }
        cluster.run(1_300);
        cluster.endSession(client, 1, "a");
        cluster.run(4_000);
        cluster.link.heal();
        cluster.run(20_000);
        assertThat(cluster.evictedAt).isEmpty();
    }

    @Test
    void endOfEstablishedSessionEvictsWhileNodeIsDown() {
        Client client = cluster.add(SimulatedLeaseCluster.serviceIn(0, 0), "moving", SHORT, 3);
        client.session = "a";
        cluster.run(5_000);
        cluster.kill(3, 1);
        client.node = 2;
        client.session = "b";
        cluster.run(5_000);
        client.isDead = true;
        cluster.endSession(client, 2);
        cluster.run(500);
        assertThat(cluster.evictedAt).containsOnlyKeys(client.key);
    }

    /// The leader learns them long before the next heartbeat.
    @Test
    void newLeaderLearnsLeaseHolders() {
        Client client = cluster.add(SimulatedLeaseCluster.serviceIn(0, 0), "s", LONG, 2);
        client.session = "s";
        cluster.run(10_000);
        cluster.lead(0, 3);
        cluster.run(300);
        client.isDead = true;
        cluster.endSession(client, 2);
        cluster.run(500);
        assertThat(cluster.evictedAt).containsOnlyKeys(client.key);
    }

    /// These leases expire if a single heartbeat is lost.
    @Test
    void lostBatchesAreResent() {
        populate(6, 6, TIGHT);
        for (int i = 0; i < 20; i++) {
            cluster.run(1_000 + 130 * i);
            cluster.link.partition(2, 1);
            cluster.link.partition(1, 3);
            cluster.run(300);
            cluster.link.heal();
        }
        assertThat(cluster.evictedAt).isEmpty();
    }

    @Test
    void increasedLatencyExpiresNoLease() {
        populate(6, 6, TIGHT);
        for (int i = 0; i < 10; i++) {
            cluster.run(3_000);
            cluster.link.delay(i % 2 == 0 ? 1_700 : 0);
        }
        assertThat(cluster.evictedAt).isEmpty();
    }

    @Test
    void clientsOfStalledNodeMayBackOff() {
        populate(6, 6, TIGHT);
        cluster.run(5_000);
        cluster.setStalled(3, true);
        cluster.run(1_800);
        cluster.setStalled(3, false);
        at(3).forEach(client -> client.nextHeartbeat = cluster.now() + 2_000);
        cluster.run(20_000);
        assertThat(cluster.evictedAt).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8})
    void onlyDeadInstancesAreEvictedUnderRandomFaults(long seed) {
        assertThat(LeaseFaultSimulation.run(seed, word -> word)).as("seed %d", seed).isEmpty();
    }

    /// Otherwise the probe would go to this machine, where nothing listens, and confirm the
    /// instance as dead.
    @Test
    void loopbackClientOfAnotherNodeIsNotTreatedAsLocal() {
        Client client = cluster.add(SimulatedLeaseCluster.serviceIn(0, 0), "i", SHORT, 2);
        cluster.run(1_000);
        assertThat(cluster.addressAt(1, client)).isEqualTo("node 2");
        assertThat(cluster.addressAt(2, client)).isEqualTo("127.0.0.1");
    }

    @Test
    void leasesBeyondOneResponseAreShownAtEveryNode() {
        cluster = new SimulatedLeaseCluster(3, ProtectionConfig.DEFAULT);
        ServiceName name = new ServiceName("default", SimulatedLeaseCluster.serviceIn(0, 0));
        List<String> ids =
                IntStream.range(1_000, 3_000).mapToObj(i -> i + "x".repeat(1_000)).toList();
        ids.forEach(id -> cluster.add(name.service(), id, SHORT, 1));
        for (int node = 1; node <= 3; node++) {
            List<LeaseView> shown = new ArrayList<>();
            cluster.leaseRpc(node).fetchLeases(name, shown::addAll);
            cluster.run(500);
            assertThat(shown.stream().map(each -> each.key().instanceId()).toList()).isEqualTo(ids);
        }
    }

    @Test
    void everyNodeReportsSameLeasesAndCanResumeEvictions() {
        cluster = new SimulatedLeaseCluster(3, ProtectionConfig.DEFAULT);
        ServiceName name = new ServiceName("default", SimulatedLeaseCluster.serviceIn(0, 0));
        // Each node keeps one live client; otherwise its machine would be considered dead.
        for (int i = 0; i < 12; i++) {
            cluster.add(name.service(), "i" + i, SHORT, 1 + i % 3).isDead = i > 2;
        }
        cluster.run(10_000);
        for (int node = 1; node <= 3; node++) {
            List<List<LeaseView>> shown = new ArrayList<>();
            cluster.leaseRpc(node).fetchLeases(name, shown::add);
            cluster.run(100);
            assertThat(shown).hasSize(1);
            assertThat(shown.getFirst()).hasSize(12);
            assertThat(shown.getFirst().stream().filter(one -> !one.suspendReason().isEmpty()))
                    .hasSize(9);
            assertThat(shown.getFirst().getLast().remainingMs()).isNegative();
        }
        List<Boolean> released = new ArrayList<>();
        cluster.leaseRpc(3).resumeEvictions(name, released::add);
        cluster.run(300);
        assertThat(released).containsExactly(true);
        assertThat(cluster.evictedAt).hasSize(9);

        cluster.link.partition(1, 3);
        List<List<LeaseView>> none = new ArrayList<>();
        cluster.leaseRpc(3).fetchLeases(name, none::add);
        cluster.run(2_200);
        assertThat(none).containsExactly(List.of());
    }

    /// Each leader by itself sees only nine of fifty instances missing.
    @Test
    void protectionUsesClusterWideCountsAndAllNodesReportIt() {
        cluster = new SimulatedLeaseCluster(3, ProtectionConfig.DEFAULT);
        for (int s = 0; s < 75; s++) {
            String name = SimulatedLeaseCluster.serviceIn(s % SimulatedLeaseCluster.GROUPS, s);
            cluster.add(name, "a", SHORT, 1 + s % 3);
            cluster.add(name, "b", SHORT, 1 + (s + 1) % 3);
        }
        cluster.run(5_000);
        int[] silenced = new int[SimulatedLeaseCluster.GROUPS];
        for (Client client : cluster.clients.values()) {
            int group = SimulatedLeaseCluster.groupOf(ServiceName.of(client.key));
            if (client.key.instanceId().equals("a") && silenced[group] < (group < 3 ? 5 : 4)) {
                silenced[group]++;
                client.isDead = true;
            }
        }
        cluster.run(20_000);
        assertThat(cluster.evictedAt).isEmpty();
        for (int node = 1; node <= 3; node++) {
            assertThat(cluster.leases(node).protection().global().explanation())
                    .contains("27 of 150");
        }
        cluster.clients.values().forEach(client -> client.isDead = false);
        cluster.run(15_000);
        for (int node = 1; node <= 3; node++) {
            assertThat(cluster.leases(node).protection().global().tripped()).isFalse();
        }
    }

    /// All instances of a service run on the failing machine, and the service's leader leads
    /// nothing else.
    @Test
    void hostFailureIsDetectedWithDataFromOtherLeaders() {
        cluster = new SimulatedLeaseCluster(3, ProtectionConfig.DEFAULT);
        for (int i = 0; i < 12; i++) {
            cluster.add(SimulatedLeaseCluster.serviceIn(0, 0), "i" + i, SHORT, 1 + i % 3).address =
                    "10.0.0.9";
        }
        for (int i = 0; i < 12; i++) {
            cluster.add(SimulatedLeaseCluster.serviceIn(1 + i % 2, 1), "i" + i, SHORT, 1 + i % 3)
                            .address =
                    "10.0.0." + i % 4;
        }
        cluster.run(10_000);
        cluster.clients.values().stream()
                .filter(client -> client.address.equals("10.0.0.9"))
                .forEach(client -> client.isDead = true);
        cluster.run(20_000);
        assertThat(cluster.evictedAt).hasSize(12);
        assertThat(cluster.wronglyEvicted()).isEmpty();
    }

    @Test
    void idleNodesSendFewBatchesAndForwardFirstInstanceImmediately() {
        cluster.run(10_050);
        long resting = cluster.link.bytes();
        Client client = cluster.add(SimulatedLeaseCluster.serviceIn(0, 0), "i", LONG, 2);
        cluster.run(200);
        assertThat(cluster.addressAt(1, client)).isEqualTo("node 2");
        cluster.run(9_800);
        assertThat(cluster.link.bytes() - resting).isGreaterThan(4 * resting);
    }

    @Test
    void batchesAreSmall() {
        populate(6, 200, SHORT);
        cluster.run(5_000);
        long before = cluster.link.bytes();
        cluster.run(10_000);
        // Two thirds of the heartbeats are forwarded to another node.
        long heartbeats = 6 * 200 * 10 * 2 / 3;
        assertThat((cluster.link.bytes() - before) / heartbeats).isLessThan(20);
        assertThat(cluster.evictedAt).isEmpty();
    }

    @Test
    void suspensionOfADeadNodeIsNoLongerReported() {
        cluster = new SimulatedLeaseCluster(3, ProtectionConfig.DEFAULT);
        for (int i = 0; i < 12; i++) {
            cluster.add(SimulatedLeaseCluster.serviceIn(0, 0), "i" + i, SHORT, 1 + i % 3).isDead =
                    i > 2;
        }
        cluster.run(10_000);
        assertThat(isSuspendedAt(3)).isTrue();
        cluster.kill(1, 2);
        for (Client client : cluster.clients.values()) {
            client.isDead = false;
            client.node = 2;
        }
        cluster.run(30_000);
        assertThat(isSuspendedAt(3)).isFalse();
    }

    private boolean isSuspendedAt(int node) {
        ProtectionView view = cluster.leases(node).protection();
        return view.global().tripped()
                || view.services().stream().anyMatch(ProtectionView.Scope::tripped);
    }

    @Test
    void forwardedRegistrationIsNoHeartbeat() {
        Client client = cluster.register(SimulatedLeaseCluster.serviceIn(0, 0), "manual", LONG, 2);
        client.isDead = true;
        for (int leader : List.of(1, 3)) {
            cluster.lead(0, leader);
            cluster.run(1_000);
            assertThat(cluster.slotAt(leader, client).node()).isEqualTo(2);
            assertThat(cluster.slotAt(leader, client).heartbeats()).isZero();
        }

        cluster.receiveHeartbeat(2, client, "");
        cluster.run(1_000);
        assertThat(cluster.slotAt(3, client).heartbeats()).isOne();
    }
}
