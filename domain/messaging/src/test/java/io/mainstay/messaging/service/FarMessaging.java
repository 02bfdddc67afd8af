package io.mainstay.messaging.service;

import io.mainstay.kernel.group.PeerLink;
import io.mainstay.kernel.peer.CallKind;
import io.mainstay.kernel.peer.TcpPeerLink;
import io.mainstay.messaging.api.QueueSession;
import io.mainstay.messaging.api.QueueView;
import io.mainstay.messaging.api.TopologyOutcome;
import io.mainstay.messaging.queue.flow.FlowingQueues;
import io.mainstay.messaging.queue.ingress.CommandLog;
import io.mainstay.messaging.queue.ingress.Ingress;
import io.mainstay.messaging.queue.leader.LeaderSession;
import io.mainstay.messaging.queue.leader.LocalSession;
import io.mainstay.messaging.queue.remote.KnownCluster;
import io.mainstay.messaging.queue.remote.ServedSessions;
import io.mainstay.messaging.queue.session.GroupDoors;
import io.mainstay.messaging.queue.session.Session;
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

/// Queues as a second node sees them that leads none of their raft groups: whatever its clients want goes over the link between the nodes. Both nodes are in this
/// process; they share the topology.
final class FarMessaging implements GroupDoors, AutoCloseable {

    private static final int THERE = 1;
    private static final int HERE = 2;

    private static final PeerLink.Receiver NO_RAFT =
            new PeerLink.Receiver() {
                @Override
                public void onFrame(int node, ByteBuffer frame) {}

                @Override
                public void onDisconnected(int node) {}
            };

    /// Longer than any pause of this machine; one test waits for its end.
    private static final Duration PATIENCE = Duration.ofSeconds(12);

    private final MessagingService there;
    private final TcpPeerLink linkThere = new TcpPeerLink(new SystemThreads());
    private final TcpPeerLink linkHere = new TcpPeerLink(new SystemThreads());
    private final InetSocketAddress addressThere;
    private final OtherNodes others;
    private final Threads.Handle ticker;

    FarMessaging(RealMessaging broker) throws IOException {
        this.there = broker.messaging;
        addressThere = listen(linkThere, THERE);
        InetSocketAddress addressHere = listen(linkHere, HERE);
        there.reach(
                linkThere.calls(),
                CallKind.PROBE,
                () -> Set.of(THERE, HERE),
                THERE,
                linkThere::isConnected,
                Integer::toString,
                PATIENCE);
        others =
                new OtherNodes(
                        HERE,
                        linkHere.calls(),
                        CallKind.PROBE,
                        new NoDoors(),
                        new Known(),
                        Set::of,
                        PATIENCE,
                        broker.platform);
        ticker = broker.platform.threads().every("far-ticker", Duration.ofMillis(10), others::tick);
        linkThere.connect(Map.of(HERE, addressHere));
        linkHere.connect(Map.of(THERE, addressThere));
    }

    private static InetSocketAddress listen(TcpPeerLink link, int node) throws IOException {
        link.start(node, "queues", NO_RAFT);
        return link.listen(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
    }

    private final class Known implements KnownCluster {
        @Override
        public Leader leader(int group) {
            return new Leader(THERE, 0);
        }

        @Override
        public boolean answers(int node) {
            return linkHere.isConnected(node);
        }

        @Override
        public long revision() {
            return there.topologyView().revision();
        }

        @Override
        public boolean hasQueue(long id) {
            return there.topologyView().queue(id) != null;
        }
    }

    /// Of a node that leads nothing.
    private static final class NoDoors implements ServedSessions.Doors {
        @Override
        public boolean leads(int group) {
            return false;
        }

        @Override
        public LocalSession leader(int group, Executor executor) {
            throw new UnsupportedOperationException();
        }

        @Override
        public CommandLog log(int group) {
            throw new UnsupportedOperationException();
        }

        @Override
        public boolean knows(int group, long newestQueue, long revision) {
            return false;
        }

        @Override
        public @Nullable QueueView queue(long id) {
            return null;
        }
    }

    QueueSession open(Executor executor) {
        return new Session(this, executor);
    }

    /// The connections between the nodes end, until [#connect].
    void cut() {
        linkHere.connect(Map.of());
    }

    void connect() {
        linkHere.connect(Map.of(THERE, addressThere));
    }

    @Override
    public Ingress ingress(int group) {
        return others.ingress(group);
    }

    @Override
    public LeaderSession leader(int group, Executor executor) {
        return others.leader(group, executor);
    }

    @Override
    public FlowingQueues flowing() {
        return there.flowing();
    }

    @Override
    public long monotonicMs() {
        return there.monotonicMs();
    }

    @Override
    public void deleteQueue(QueueView queue, Consumer<TopologyOutcome> done) {
        there.deleteQueue(queue, done);
    }

    @Override
    public void close() {
        linkHere.close();
        linkThere.close();
        ticker.close();
        others.close();
    }
}
