package io.mainstay.keyspace.service;

import io.mainstay.common.memory.MemoryPool;
import io.mainstay.kernel.runtime.ServiceRuntime;
import io.mainstay.keyspace.command.NamespacePlacement;
import io.mainstay.keyspace.placement.KeyDirectory;
import io.mainstay.keyspace.placement.KeyGroups;
import io.mainstay.keyspace.relay.SessionRelay;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;

/// Opens [ShardLink]s for this node's sessions, serves those of other nodes, and times retries. Thread-safe.
final class ShardConnector {
    final KeyspaceNode home;
    final KeyDirectory directory;
    final KeyGroups groups;
    final SessionRelay relay;
    final MemoryPool responses;

    /// The links of this node's clients that are blocked at another node.
    final Set<RelayedLink> blockedLinks = ConcurrentHashMap.newKeySet();

    /// Runs the sessions of other nodes and of the admin API.
    final Executor loop;

    private final Map<Integer, KeyspaceNode> hosted;
    private final Queue<Runnable> retries = new ConcurrentLinkedQueue<>();

    ShardConnector(KeyspaceNode home, Map<Integer, KeyspaceNode> hosted, KeyDirectory directory) {
        this.home = home;
        this.hosted = hosted;
        this.directory = directory;
        this.groups = home.host.keyGroups();
        this.relay = new SessionRelay(home.host.rpc(), home.buffers);
        this.responses = home.channels.deliveries;
        this.loop = home.host.newLoop("keys-relay");
    }

    void start(ServiceRuntime runtime) {
        relay.start(home.host::newSecret, responses, stream -> new RelayedSession(this, stream));
        runtime.every(SessionRelay.HEARTBEAT_INTERVAL, relay::sendHeartbeats);
        runtime.every(ServiceRuntime.TICK, this::runRetries);
        directory.start(runtime, this::runRetries);
    }

    /// Runs a short task on any thread, at the next tick or change of the directory.
    void retryLater(Runnable task) {
        retries.add(task);
    }

    private void runRetries() {
        for (int left = retries.size();
                left > 0 && retries.poll() instanceof Runnable task;
                left--) {
            task.run();
        }
    }

    @Nullable ShardSession openLocally(
            ShardRequest.Open open, Executor sessionLoop, ShardLink.Client client) {
        return hosted.get(open.group()) instanceof KeyspaceNode node && node.acceptsSessions()
                ? new ShardSession(node, open.namespace(), open.epoch(), sessionLoop, client)
                : null;
    }

    /// Like [KeyGroups#leaderOf], but cheap at the leader.
    int leaderOf(int group) {
        return hosted.get(group) instanceof KeyspaceNode node && node.isLeader()
                ? home.run.node()
                : groups.leaderOf(group);
    }

    /// Prefers this node, then the leader.
    ///
    /// @param failures the session's recent ones, after which it tries the other replicas in turn
    ShardLink open(
            ShardRequest.Open open, int failures, Executor sessionLoop, ShardLink.Client client) {
        if (openLocally(open, sessionLoop, client) instanceof ShardSession local) {
            return local;
        }
        List<Integer> nodes = new ArrayList<>(groups.nodesOf(open.group()));
        nodes.remove(Integer.valueOf(home.run.node()));
        int first = Math.max(0, nodes.indexOf(groups.leaderOf(open.group())));
        // A link to no node ends like one to a node that is down.
        int node =
                nodes.isEmpty()
                        ? -1
                        : nodes.get((first + Math.max(0, failures - 1)) % nodes.size());
        return new RelayedLink(this, node, open, sessionLoop, client);
    }

    /// Whether a namespace is due to leave the home group. A row makes the controller move even an empty one.
    boolean requestPlacement(NamespacePlacement placement) {
        boolean isDue =
                groups.spreadsNamespaces()
                        && placement.shardIn(groups.home()) != null
                        && placement.problem().isEmpty();
        if (isDue && placement.version() == 0) {
            directory.update(placement, placement.withWantedShards(1), _ -> {});
        }
        return isDue;
    }
}
