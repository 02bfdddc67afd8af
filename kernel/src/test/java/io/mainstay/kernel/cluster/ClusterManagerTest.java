package io.mainstay.kernel.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mainstay.common.Check;
import io.mainstay.common.memory.MemoryTree;
import io.mainstay.kernel.cluster.ClusterMember.ReplicaPreference;
import io.mainstay.kernel.group.GroupKind;
import io.mainstay.kernel.group.RaftGroupsConfig;
import io.mainstay.kernel.group.StateMigration;
import io.mainstay.kernel.host.RaftGroups;
import io.mainstay.kernel.journal.JournalConfig;
import io.mainstay.kernel.journal.SegmentedJournal;
import io.mainstay.kernel.peer.PeerThreads;
import io.mainstay.kernel.placement.DataGroupsMachine;
import io.mainstay.kernel.recovery.ForceNewCluster;
import io.mainstay.platform.Clock;
import io.mainstay.platform.Platform;
import io.mainstay.platform.real.RealPlatform;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/// Tests joins and removals with minimal nodes, on real disks and links.
@Timeout(120)
class ClusterManagerTest {

    private static final Duration READY = Duration.ofSeconds(60);
    private static final int SEGMENT_BYTES = 16 << 20;

    @TempDir Path directory;

    private final List<Node> nodes = new ArrayList<>();

    /// The lag of all node clocks behind the real time, which TLS uses to validate certificates.
    private volatile Duration clockLag = Duration.ZERO;

    private record Node(ClusterManager cluster, RaftGroups groups, SegmentedJournal journal)
            implements AutoCloseable {
        @Override
        public void close() throws IOException {
            groups.close();
            cluster.close();
            journal.close();
        }
    }

    @AfterEach
    void close() throws IOException {
        for (Node node : nodes) {
            node.close();
        }
    }

    private Node start(String name, @Nullable JoinTarget to) throws Exception {
        Node node = open(name, to);
        node.cluster.onStarted(Map.of());
        return node;
    }

    private Node open(String name, @Nullable JoinTarget to) throws Exception {
        Platform platform = platform(name.isEmpty() ? "unnamed" : name);
        SegmentedJournal journal =
                SegmentedJournal.open(new JournalConfig(SEGMENT_BYTES, 0), platform);
        ClusterManager cluster =
                ClusterManager.open(
                        platform, name, "0", true, PeerThreads.of(2, 2), MemoryTree.ofJvm(0));
        RaftGroupsConfig config =
                cluster.join(
                        to,
                        null,
                        new AdvertisedPeerAddress("", 0),
                        RaftGroupsConfig.DEFAULT,
                        false);
        PlacementMachine placement = new PlacementMachine(Placement.initial(8, 8));
        RaftGroups groups =
                RaftGroups.open(
                        config,
                        platform,
                        journal,
                        group ->
                                group.kind() == GroupKind.META
                                        ? List.of(placement, cluster.machine())
                                        : List.of(),
                        StateMigration.NONE,
                        cluster.link());
        Node node = new Node(cluster, groups, journal);
        nodes.add(node);
        cluster.connect(groups);
        groups.start();
        assertThat(groups.awaitReady(READY)).isTrue();
        MetaBootstrap.bootstrap(groups.meta(), placement, "0", 0).get(30, TimeUnit.SECONDS);
        cluster.setPlacementIntent(
                new DataGroupsMachine(() -> placement.applied().queues().groups())::view,
                placement);
        return node;
    }

    /// Returns a platform whose clock lags by [#clockLag].
    private Platform platform(String name) throws IOException {
        Platform real = RealPlatform.at(directory.resolve(name));
        Clock clock =
                new Clock() {
                    @Override
                    public long wallMs() {
                        return real.clock().wallMs() - clockLag.toMillis();
                    }

                    @Override
                    public long nanoTime() {
                        return real.clock().nanoTime();
                    }
                };
        return new Platform(clock, real.random(), real.disk(), real.threads());
    }

    private static JoinTarget invitation(Node by) throws Exception {
        String own = by.cluster.address();
        String token =
                by.cluster
                        .invite(
                                own.isEmpty()
                                        ? new AdvertisedPeerAddress("", 0)
                                                .withDefaultPort("127.0.0.1")
                                        : "")
                        .get(30, TimeUnit.SECONDS);
        return new JoinTarget(by.cluster.address(), token);
    }

    private static void await(BooleanSupplier condition) throws InterruptedException {
        for (int look = 0; !condition.getAsBoolean(); look++) {
            assertThat(look).as("looks").isLessThan(600);
            TimeUnit.MILLISECONDS.sleep(100);
        }
    }

    /// Returns the CAs in the node's key file, the issuing CA first.
    private List<String> trustedCas(String node) {
        try {
            String file = Files.readString(directory.resolve(node).resolve("peer.pem"));
            List<String> blocks = List.of(file.split("-----BEGIN CERTIFICATE-----"));
            return blocks.subList(2, blocks.size());
        } catch (IOException beingReplaced) {
            return List.of();
        }
    }

    @Test
    void unnamedNodeJoinsUnderItsNumber() throws Exception {
        Node one = start("one", null);
        assertThat(start("", invitation(one)).cluster.name()).isEqualTo("node-2");
        await(() -> one.cluster.nameOf(2).equals("node-2"));
    }

    @Test
    void concurrentUpdatesOfAMemberAreAllKept() throws Exception {
        Node one = start("one", null);
        Node two = start("two", invitation(one));
        for (int round = 1; round <= 20; round++) {
            boolean drained = round % 2 == 1;
            ReplicaPreference preference =
                    drained ? ReplicaPreference.ELSEWHERE : ReplicaPreference.WANTED;
            CompletableFuture.allOf(
                            one.cluster.drain(1, drained),
                            two.cluster.setReplicaPreference(1, preference),
                            two.cluster.setPreferredLeader(1, Set.of(round)))
                    .get(60, TimeUnit.SECONDS);
            // Changes nothing, and returns the current member.
            ClusterMember stored = one.cluster.drain(1, drained).get(60, TimeUnit.SECONDS);
            assertThat(stored.replicaPreference()).isEqualTo(preference);
            assertThat(stored.preferredLeaderGroups()).containsExactly(round);
        }
    }

    @Test
    void startingNodeRejectsChangesWithAReason() throws Exception {
        ClusterManager starting = open("one", null).cluster;
        for (CompletableFuture<?> change :
                List.of(
                        starting.drain(1, true),
                        starting.remove(1, false),
                        starting.invite(""),
                        starting.rotateCa())) {
            assertThatThrownBy(change::join)
                    .hasCauseInstanceOf(IOException.class)
                    .hasMessageContaining("starting");
        }
    }

    @Test
    void drainSurvivesAnInvitationAndEndsWithARestart() throws Exception {
        Node one = start("one", null);
        invitation(one);
        one.cluster.drain(1, true).get(60, TimeUnit.SECONDS);
        invitation(one);
        assertThat(one.cluster.members().byNode().get(1).isDrained()).isTrue();
        nodes.remove(one);
        one.close();
        Node again = start("one", null);
        await(() -> !again.cluster.members().byNode().get(1).isDrained());
    }

    @Test
    void caIsRotatedWhileNodesStayConnected() throws Exception {
        Node one = start("one", null);
        Node two = start("two", invitation(one));
        List<String> before = trustedCas("one");
        assertThat(before).hasSize(1).isEqualTo(trustedCas("two"));
        JoinTarget unused = invitation(one);

        two.cluster.rotateCa().get(60, TimeUnit.SECONDS);
        await(() -> trustedCas("one").size() == 1 && trustedCas("one").equals(trustedCas("two")));
        assertThat(trustedCas("one")).isNotEqualTo(before);
        nodes.remove(two);
        two.close();
        Node again = start("two", null);
        await(() -> again.cluster.isReachable(1) && one.cluster.isReachable(2));
        assertThatThrownBy(() -> start("three", unused)).hasMessageContaining("another cluster");
    }

    @Test
    void certificatesAreRenewedAMonthBeforeExpiry() throws Exception {
        clockLag = Duration.ofDays(61);
        Node one = start("one", null);
        Node two = start("two", invitation(one));
        assertThat(List.of(certificateExpiry(one), certificateExpiry(two)))
                .allMatch(end -> end.isBefore(inDays(30)));
        clockLag = Duration.ZERO;
        await(
                () ->
                        certificateExpiry(one).isAfter(inDays(88))
                                && certificateExpiry(two).isAfter(inDays(88)));
        nodes.remove(two);
        two.close();
        Node again = start("two", null);
        await(() -> again.cluster.isReachable(1) && one.cluster.isReachable(2));
    }

    private static Instant certificateExpiry(Node node) {
        return Check.present(node.cluster.certificateExpiry(), "no certificate");
    }

    private static Instant inDays(int days) {
        return Instant.now().plus(Duration.ofDays(days));
    }

    @Test
    void nodeRejoinsAfterItsCertificateExpired() throws Exception {
        Node one = start("one", null);
        Node two = start("two", invitation(one));
        await(() -> Files.exists(directory.resolve("two").resolve("authority")));
        ClusterCa authority =
                ClusterCa.decode(Check.present(one.cluster.members().authority(), "no authority"));
        nodes.remove(two);
        two.close();
        authority
                .issueKeys(one.groups.clusterId(), 2, inDays(-91))
                .write(RealPlatform.at(directory.resolve("two")).disk());

        Node again = start("two", null);
        await(() -> again.cluster.isReachable(1) && one.cluster.isReachable(2));
        assertThat(certificateExpiry(again)).isAfter(inDays(88));
    }

    @Test
    void removedNodeIsNotifiedAndCannotRestart() throws Exception {
        Node one = start("one", null);
        Node two = start("two", invitation(one));
        one.cluster.remove(2, false).get(30, TimeUnit.SECONDS);
        assertThat(two.cluster.removed().get(60, TimeUnit.SECONDS)).contains("--discard");
        nodes.remove(two);
        two.close();
        assertThatThrownBy(() -> start("two", null)).hasMessageContaining("--discard");
    }

    /// The second of two nodes is not a voter, so it accepts no changes without the first.
    @Test
    void survivorContinuesAloneAndTheOtherNodeIsNotified() throws Exception {
        Node one = start("one", null);
        Node two = start("two", invitation(one));
        String cluster = two.groups.clusterId();
        for (Node node : List.of(two, one)) {
            nodes.remove(node);
            node.close();
        }
        Platform platform = RealPlatform.at(directory.resolve("two"));
        try (SegmentedJournal journal =
                SegmentedJournal.open(new JournalConfig(SEGMENT_BYTES, 0), platform)) {
            ForceNewCluster.run(platform, journal, RaftGroupsConfig.DEFAULT.dataGroups());
            ClusterDirectory.detachFromCluster(platform.disk());
        }

        Node alone = start("two", null);
        alone.cluster.removeAllOthers();
        assertThat(alone.groups.clusterId()).isNotEqualTo(cluster);
        assertThat(alone.cluster.members().byNode()).containsOnlyKeys(2);
        await(() -> trustedCas("two").size() == 1);
        Node back = start("one", null);
        assertThat(back.cluster.removed().get(60, TimeUnit.SECONDS)).contains("was removed");
    }
}
