package io.mainstay.messaging.queue.simulation;

import io.mainstay.messaging.queue.remote.SessionLink;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.random.RandomGenerator;

/// The connections between nodes with replicas and [nodes without][SimRemoteNode]. Frames arrive
/// exactly once and in order until a connection closes, either because the peer process stops or at
/// random.
final class SimLinks {

    private static final long MS = 1_000_000;
    private static final int MAX_LATENCY_NANOS = 1_000_000;
    private static final long TICK_NANOS = 5 * MS;

    private final QueueWorkload workload;
    private final RandomGenerator random;

    /// The latest incarnation of each node with replicas, by id.
    private final Map<Integer, Endpoint> replicaNodes = new TreeMap<>();

    private final List<Connection> connections = new ArrayList<>();

    /// One incarnation of a node.
    interface Endpoint {
        boolean isAlive();

        /// Runs a task on the node after a delay, unless the node has stopped.
        void runAfter(long nanos, Runnable task);

        void onRequest(int node, ByteBuffer frame);

        void onResponse(int node, ByteBuffer frame);

        void onDisconnected(int node);
    }

    SimLinks(QueueWorkload workload, RandomGenerator random) {
        this.workload = workload;
        this.random = random;
        tick();
    }

    /// Called when a node with replicas has started.
    void onNodeStarted(int node, Endpoint endpoint) {
        replicaNodes.put(node, endpoint);
        for (Connection connection : connections) {
            if (connection.node == node) {
                connection.connect(endpoint);
            }
        }
    }

    /// Adds a node without replicas, and connects it to the other nodes.
    void add(int remoteNode, Endpoint nodeEndpoint, int nodes) {
        for (int node = 1; node <= nodes; node++) {
            Connection connection = new Connection(remoteNode, nodeEndpoint, node);
            connections.add(connection);
            Endpoint endpoint = replicaNodes.get(node);
            if (endpoint != null) {
                connection.connect(endpoint);
            }
        }
    }

    SessionLink of(int self) {
        return new SessionLink() {
            @Override
            public void sendRequest(int node, ByteBuffer frame) {
                between(self, node).send(self, frame, true);
            }

            @Override
            public void sendResponse(int node, ByteBuffer frame) {
                between(self, node).send(self, frame, false);
            }
        };
    }

    boolean isReachable(int self, int node) {
        return between(self, node).current != null;
    }

    /// Returns the time of this node's last random disconnect; a time long ago if there was none.
    long lastDisconnectNanos(int remoteNode) {
        long latest = Long.MIN_VALUE / 2;
        for (Connection connection : connections) {
            if (connection.remoteNode == remoteNode) {
                latest = Math.max(latest, connection.disconnectNanos);
            }
        }
        return latest;
    }

    private Connection between(int one, int other) {
        for (Connection connection : connections) {
            if (connection.remoteNode == Math.max(one, other)
                    && connection.node == Math.min(one, other)) {
                return connection;
            }
        }
        throw new IllegalArgumentException("no way from node %d to %d".formatted(one, other));
    }

    private void tick() {
        connections.forEach(Connection::tick);
        workload.runAfter(TICK_NANOS, this::tick);
    }

    private final class Connection {
        final int remoteNode;
        final Endpoint remoteEndpoint;
        final int node;

        /// The connected incarnation; `null` while the connection is closed.
        @Nullable Endpoint current;

        private @Nullable Endpoint next;
        private long nextNanos;
        private long disconnectNanos = Long.MIN_VALUE / 2;
        private int generation;

        /// The arrival time of the last frame, per direction.
        private final long[] arrivalNanos = new long[2];

        Connection(int remoteNode, Endpoint remoteEndpoint, int node) {
            this.remoteNode = remoteNode;
            this.remoteEndpoint = remoteEndpoint;
            this.node = node;
        }

        void connect(Endpoint endpoint) {
            disconnect();
            next = endpoint;
            nextNanos = workload.now() + (10 + random.nextInt(100)) * MS;
        }

        void tick() {
            Endpoint endpoint = current;
            if (!remoteEndpoint.isAlive() || (endpoint != null && !endpoint.isAlive())) {
                disconnect();
            } else if (endpoint != null
                    && !workload.isHealed()
                    && !workload.isQuiet()
                    && random.nextInt(1_500) == 0) {
                disconnectNanos = workload.now();
                disconnect();
                next = endpoint;
                nextNanos = workload.now() + (10 + random.nextInt(600)) * MS;
            } else if (endpoint == null
                    && next != null
                    && next.isAlive()
                    && workload.now() >= nextNanos) {
                current = next;
                generation++;
            }
        }

        private void disconnect() {
            Endpoint endpoint = current;
            if (endpoint != null) {
                current = null;
                generation++;
                remoteEndpoint.runAfter(
                        random.nextInt(MAX_LATENCY_NANOS),
                        () -> remoteEndpoint.onDisconnected(node));
                endpoint.runAfter(
                        random.nextInt(MAX_LATENCY_NANOS),
                        () -> endpoint.onDisconnected(remoteNode));
            }
        }

        void send(int from, ByteBuffer frame, boolean isRequest) {
            Endpoint endpoint = current;
            boolean fromRemote = from == remoteNode;
            if (endpoint == null) {
                Endpoint own = fromRemote ? remoteEndpoint : replicaNodes.get(node);
                int to = fromRemote ? node : remoteNode;
                own.runAfter(
                        random.nextInt(MAX_LATENCY_NANOS),
                        () -> {
                            if (current == null) {
                                own.onDisconnected(to);
                            } else {
                                disconnect();
                                next = replicaNodes.get(node);
                                nextNanos = workload.now() + 10 * MS;
                            }
                        });
                return;
            }
            int direction = fromRemote ? 0 : 1;
            arrivalNanos[direction] =
                    Math.max(
                            arrivalNanos[direction],
                            workload.now() + random.nextInt(MAX_LATENCY_NANOS));
            int sent = generation;
            Endpoint to = fromRemote ? endpoint : remoteEndpoint;
            to.runAfter(
                    arrivalNanos[direction] - workload.now(),
                    () -> {
                        if (generation != sent) {
                            return;
                        }
                        if (isRequest) {
                            to.onRequest(from, frame);
                        } else {
                            to.onResponse(from, frame);
                        }
                    });
        }
    }
}
