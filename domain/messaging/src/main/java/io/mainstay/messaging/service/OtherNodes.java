package io.mainstay.messaging.service;

import io.mainstay.kernel.peer.CallKind;
import io.mainstay.kernel.peer.PeerCalls;
import io.mainstay.messaging.queue.ingress.CommandLog;
import io.mainstay.messaging.queue.ingress.Ingress;
import io.mainstay.messaging.queue.ingress.ProposalBuffers;
import io.mainstay.messaging.queue.ingress.Uploads;
import io.mainstay.messaging.queue.leader.LeaderSession;
import io.mainstay.messaging.queue.leader.LocalSession;
import io.mainstay.messaging.queue.remote.CallLink;
import io.mainstay.messaging.queue.remote.Claims;
import io.mainstay.messaging.queue.remote.FarSessions;
import io.mainstay.messaging.queue.remote.KnownCluster;
import io.mainstay.messaging.queue.remote.ServedSessions;
import io.mainstay.platform.Platform;
import io.mainstay.platform.Threads;
import io.mainstay.platform.WorkerPool;

import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/// Queues of raft groups that any node may lead, and those that this one leads as all reach them. A group without replicas has one node: an exclusive or non-durable queue lies
/// with the one that declared it, every other with the first node.
final class OtherNodes implements AutoCloseable {

    private static final Duration PING = Duration.ofSeconds(1);

    private final FarSessions far;
    private final Claims claims;
    private final ServedSessions served;
    private final WorkerPool worker;
    private final Threads.Handle pings;
    private final Map<Integer, Ingress> ingresses = new ConcurrentHashMap<>();
    private final ProposalBuffers buffers = new ProposalBuffers();
    private final Uploads uploads;

    /// @param self raft id of this node
    /// @param kind of calls that are messaging's alone
    /// @param own what this node has
    /// @param nodes raft ids of all whose clients may use queues that are led here
    /// @param patience how long clients wait for a queue that nobody leads
    OtherNodes(
            int self,
            PeerCalls calls,
            CallKind kind,
            ServedSessions.Doors own,
            KnownCluster cluster,
            Supplier<Set<Integer>> nodes,
            Duration patience,
            Platform platform) {
        LongSupplier nowMs = () -> TimeUnit.NANOSECONDS.toMillis(platform.clock().nanoTime());
        this.uploads = new Uploads(platform.random().nextLong());
        this.worker = new WorkerPool(platform.threads(), "mainstay-far-queues", 1);
        CallLink link = new CallLink(self, calls, kind, platform.random()::nextLong, nowMs);
        this.far =
                new FarSessions(
                        link, cluster, platform.random().nextLong(), nowMs, patience.toMillis());
        this.claims = new Claims(link, nodes, cluster::answers, nowMs);
        this.served = new ServedSessions(link, own, worker::submit, nowMs, far, claims);
        link.serve(far, served);
        this.pings = platform.threads().every("mainstay-far-pings", PING, link::tick);
    }

    /// Asks for the next [#tick] within milliseconds when somebody begins to wait for it.
    void hurryBy(Runnable next) {
        far.hurryBy(next);
    }

    /// Called every some milliseconds as long as somebody waits: so long clients wait at most until they go on where a queue is led anew.
    ///
    /// @return whether there is anybody to wait
    boolean tick() {
        far.tick();
        claims.tick();
        served.tick();
        return far.isWaiting() || claims.areOpen() || served.isWaiting();
    }

    /// Whether somebody is known who leads the group and can be reached.
    boolean reaches(int group) {
        return far.reaches(group);
    }

    /// @param executor the connection's event loop
    LeaderSession leader(int group, Executor executor) {
        return far.session(group, executor);
    }

    /// As above, for a raft group that only this node can lead, until others can.
    ///
    /// @param here the connection's session at this node
    /// @param alone whether there is no other node
    LeaderSession leader(int group, LocalSession here, Executor executor, BooleanSupplier alone) {
        return far.session(group, here, executor, alone);
    }

    /// The way of messages into a log that another node may lead.
    CommandLog log(int group) {
        return far.log(group);
    }

    Ingress ingress(int group) {
        return ingresses.computeIfAbsent(group, id -> new Ingress(far.log(id), buffers, uploads));
    }

    /// See [io.mainstay.messaging.queue.leader.DispatcherPort#awaitClaims].
    ///
    /// @param term in which this node leads the group
    boolean awaitClaims(int group, int term, Runnable then) {
        return claims.await(group, term, then);
    }

    /// This node leads the group no more.
    void lost(int group) {
        served.lost(group);
    }

    @Override
    public void close() {
        pings.close();
        worker.close();
    }
}
