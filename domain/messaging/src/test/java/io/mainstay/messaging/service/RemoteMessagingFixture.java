package io.mainstay.messaging.service;

import io.mainstay.common.Result;
import io.mainstay.kernel.group.transport.PeerLink;
import io.mainstay.kernel.peer.CallKind;
import io.mainstay.kernel.peer.TcpPeerLink;
import io.mainstay.messaging.api.QueueSession;
import io.mainstay.messaging.api.QueueView;
import io.mainstay.messaging.api.TopologyUpdate;
import io.mainstay.messaging.queue.delay.DelayClock;
import io.mainstay.messaging.queue.flow.ThrottledQueues;
import io.mainstay.messaging.queue.ingress.QueueCommandLog;
import io.mainstay.messaging.queue.ingress.QueueIngress;
import io.mainstay.messaging.queue.leader.LeaderSession;
import io.mainstay.messaging.queue.leader.LocalQueueSession;
import io.mainstay.messaging.queue.remote.QueueClusterView;
import io.mainstay.messaging.queue.remote.RemoteDeliveryBudget;
import io.mainstay.messaging.queue.remote.ServedSessionManager;
import io.mainstay.messaging.queue.session.QueueGroupAccess;
import io.mainstay.messaging.queue.session.RoutingQueueSession;
import io.mainstay.platform.Threads;
import io.mainstay.platform.real.SystemThreads;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/// Accesses queues from a second node that leads none of their raft groups, so that every client
/// operation crosses the peer link. Both nodes run in this process and share the topology.
final class RemoteMessagingFixture implements QueueGroupAccess, AutoCloseable {

    private static final int LEADER_NODE = 1;
    private static final int CLIENT_NODE = 2;

    private static final PeerLink.Receiver NO_RAFT =
            new PeerLink.Receiver() {
                @Override
                public void onFrame(int node, ByteBuffer frame) {}

                @Override
                public void onDisconnected(int node) {}
            };

    /// Longer than any stall of the test machine. One test waits for it to expire.
    private static final Duration TIMEOUT = Duration.ofSeconds(12);

    private final MessagingService leaderMessaging;
    private final TcpPeerLink leaderLink = new TcpPeerLink(new SystemThreads());
    private final TcpPeerLink clientLink = new TcpPeerLink(new SystemThreads());
    private final InetSocketAddress leaderAddress;
    private final RemoteQueueService remoteQueues;
    private final Threads.Handle ticker;

    RemoteMessagingFixture(SingleNodeMessaging broker) throws IOException {
        this.leaderMessaging = broker.messaging;
        leaderAddress = listen(leaderLink, LEADER_NODE);
        InetSocketAddress addressHere = listen(clientLink, CLIENT_NODE);
        leaderMessaging.connectToPeers(
                leaderLink.calls(),
                CallKind.PROBE,
                new MessagingClusterView(
                        LEADER_NODE,
                        () -> Set.of(LEADER_NODE, CLIENT_NODE),
                        leaderLink::silentMs,
                        Integer::toString,
                        null),
                TIMEOUT);
        remoteQueues =
                new RemoteQueueService(
                        CLIENT_NODE,
                        clientLink.calls(),
                        CallKind.PROBE,
                        new NoLocalQueues(),
                        new FakeCluster(),
                        Set::of,
                        TIMEOUT,
                        broker.platform);
        ticker =
                broker.platform
                        .threads()
                        .every("far-ticker", Duration.ofMillis(10), remoteQueues::tick);
        leaderLink.connect(Map.of(CLIENT_NODE, addressHere));
        clientLink.connect(Map.of(LEADER_NODE, leaderAddress));
    }

    private static InetSocketAddress listen(TcpPeerLink link, int node) throws IOException {
        link.start(node, "queues", NO_RAFT);
        return link.listen(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
    }

    private final class FakeCluster implements QueueClusterView {
        @Override
        public Leader leader(int group) {
            return new Leader(LEADER_NODE, 0);
        }

        @Override
        public boolean isReachable(int node) {
            return clientLink.isConnected(node);
        }

        @Override
        public long revision() {
            return leaderMessaging.topologyView().revision();
        }

        @Override
        public boolean hasQueue(long id) {
            return leaderMessaging.topologyView().queue(id) != null;
        }
    }

    /// The local queues of a node that leads nothing.
    private static final class NoLocalQueues implements ServedSessionManager.Backend {
        @Override
        public RemoteDeliveryBudget deliveryBudget() {
            throw new UnsupportedOperationException();
        }

        @Override
        public boolean isLeader(int group) {
            return false;
        }

        @Override
        public LocalQueueSession openLocalSession(int group, Executor executor) {
            throw new UnsupportedOperationException();
        }

        @Override
        public QueueCommandLog log(int group) {
            throw new UnsupportedOperationException();
        }

        @Override
        public boolean knowsQueues(int group, long newestQueue, long revision) {
            return false;
        }

        @Override
        public @Nullable QueueView queue(long id) {
            return null;
        }
    }

    QueueSession open(Executor executor) {
        return new RoutingQueueSession(this, executor);
    }

    /// Closes the connections between the nodes until [#connect] is called.
    void disconnect() {
        clientLink.connect(Map.of());
    }

    void connect() {
        clientLink.connect(Map.of(LEADER_NODE, leaderAddress));
    }

    @Override
    public QueueIngress ingress(int group) {
        return remoteQueues.ingress(group);
    }

    @Override
    public LeaderSession openLeaderSession(int group, Executor executor) {
        return remoteQueues.openLeaderSession(group, executor);
    }

    @Override
    public ThrottledQueues throttledQueues() {
        return leaderMessaging.groupAccess().throttledQueues();
    }

    @Override
    public DelayClock delayClock() {
        return DelayClock.GROUP_TIME;
    }

    @Override
    public long monotonicMs() {
        return leaderMessaging.groupAccess().monotonicMs();
    }

    @Override
    public void deleteQueue(QueueView queue, Consumer<Result<TopologyUpdate>> done) {
        leaderMessaging.groupAccess().deleteQueue(queue, done);
    }

    @Override
    public void close() {
        clientLink.close();
        leaderLink.close();
        ticker.close();
        remoteQueues.close();
    }
}
