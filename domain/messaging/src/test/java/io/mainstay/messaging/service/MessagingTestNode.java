package io.mainstay.messaging.service;

import static io.mainstay.messaging.topology.TopologyFixture.VHOST;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.mainstay.common.Result;
import io.mainstay.kernel.cluster.SlotMap;
import io.mainstay.kernel.group.GroupKind;
import io.mainstay.kernel.group.RaftGroupsConfig;
import io.mainstay.kernel.group.StateMigration;
import io.mainstay.kernel.host.RaftGroups;
import io.mainstay.kernel.journal.JournalConfig;
import io.mainstay.kernel.journal.SegmentedJournal;
import io.mainstay.kernel.peer.CallKind;
import io.mainstay.kernel.peer.PeerThreads;
import io.mainstay.kernel.peer.TcpPeerLink;
import io.mainstay.kernel.runtime.ServiceRuntime;
import io.mainstay.messaging.api.QueueView;
import io.mainstay.messaging.api.TopologyChange.DeclareQueue;
import io.mainstay.messaging.api.TopologyUpdate;
import io.mainstay.messaging.message.FieldTable;
import io.mainstay.messaging.topology.service.TopologyService;
import io.mainstay.messaging.topology.state.TopologyMachine;
import io.mainstay.platform.Clock;
import io.mainstay.platform.Platform;
import io.mainstay.platform.real.RealPlatform;

import org.jspecify.annotations.Nullable;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/// The messaging service of one node in a three-node test cluster. Each node has a replica of the
/// queues.
final class MessagingTestNode implements AutoCloseable {

    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final Set<Integer> ALL = Set.of(1, 2, 3);

    final int id;
    final MessagingService messaging;
    final RaftGroups groups;
    private final TopologyMachine machine;
    private final TcpPeerLink link;
    private final InetSocketAddress address;
    private final SegmentedJournal journal;
    private final Clock clock;
    private @Nullable TopologyService topology;
    private boolean closed;

    /// The nodes that this one knows of.
    volatile Set<Integer> members = ALL;

    /// @param first the node to join, or `null` if this is the first node
    MessagingTestNode(int id, Path directory, @Nullable MessagingTestNode first) throws Exception {
        this.id = id;
        Platform platform = RealPlatform.at(directory.resolve("node-" + id));
        SlotMap slots = new SlotMap(1);
        machine = new TopologyMachine(() -> slots);
        clock = platform.clock();
        link = new TcpPeerLink(platform.threads(), PeerThreads.of(3, 2));
        address = link.listen(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
        journal = SegmentedJournal.open(new JournalConfig(16 << 20, 0), platform);
        messaging = new MessagingService(platform, Duration.ZERO);
        RaftGroupsConfig config =
                new RaftGroupsConfig(
                        id, 1, 0, true, Long.MAX_VALUE, Duration.ofHours(1), 16L << 20);
        groups =
                RaftGroups.open(
                        first == null
                                ? config
                                : config.joining(
                                        new RaftGroupsConfig.JoinInfo(
                                                first.groups.clusterId(), directoryId(id), 1),
                                        id,
                                        0),
                        platform,
                        journal,
                        group ->
                                java.util.List.of(
                                        group.kind() == GroupKind.META
                                                ? machine
                                                : messaging.machineFor(group)),
                        StateMigration.NONE,
                        link);
    }

    private static String directoryId(int id) {
        byte[] bytes = ByteBuffer.allocate(16).putLong(77).putLong(id).array();
        return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
    }

    void addPeers(Iterable<MessagingTestNode> nodes) {
        Map<Integer, InetSocketAddress> others = new HashMap<>();
        for (MessagingTestNode node : nodes) {
            if (node != this) {
                others.put(node.id, node.address);
            }
        }
        link.connect(others);
    }

    /// Starts serving clients.
    void start() throws Exception {
        groups.start();
        assertThat(groups.awaitReady(TIMEOUT)).isTrue();
        topology = new TopologyService(groups.meta(), id, machine);
        topology.boot(id == 1).get(60, TimeUnit.SECONDS);
        messaging.connectToPeers(
                link.calls(),
                CallKind.PROBE,
                new MessagingClusterView(
                        id, () -> members, link::silentMs, Integer::toString, null),
                TIMEOUT);
        assertThat(
                        messaging.start(
                                ServiceRuntime.standalone(groups, clock),
                                groups,
                                topology,
                                machine::addWatcher,
                                TIMEOUT))
                .isTrue();
    }

    /// Makes another node a voter in all replicated raft groups.
    void promoteToVoter(MessagingTestNode other) {
        members = ALL;
        for (int group : new int[] {GroupKind.META.id(1), GroupKind.DATA.id(1)}) {
            await().atMost(TIMEOUT)
                    .until(
                            () ->
                                    groups.addVoter(group, other.id, other.groups.directoryId())
                                            .get()
                                            .isEmpty());
        }
    }

    QueueView declare(String name) throws Exception {
        return declare(name, FieldTable.EMPTY);
    }

    QueueView declare(String name, FieldTable arguments) throws Exception {
        return declareAsync(name, arguments).get(60, TimeUnit.SECONDS);
    }

    /// @return completes with the queue when the declaration has completed
    CompletableFuture<QueueView> declareAsync(String name, FieldTable arguments) {
        DeclareQueue request = new DeclareQueue(VHOST, name, true, false, "", arguments);
        return Objects.requireNonNull(topology)
                .change(request)
                .thenApply(
                        outcome ->
                                Objects.requireNonNull(
                                        ((Result.Applied<TopologyUpdate>) outcome).value().queue()))
                .toCompletableFuture();
    }

    /// Returns the queue as soon as it is visible on this node.
    QueueView awaitQueue(String name) {
        QueueView queue = null;
        while (queue == null) {
            LockSupport.parkNanos(50_000);
            queue = Objects.requireNonNull(messaging.topologyView().vhost(VHOST)).queue(name);
        }
        return queue;
    }

    /// Stops without notifying the other nodes.
    @Override
    public void close() throws Exception {
        if (!closed) {
            closed = true;
            link.close();
            messaging.close();
            groups.close();
            journal.close();
        }
    }
}
