package io.mainstay.kernel.group;

import io.mainstay.kernel.group.transport.BulkLink;
import io.mainstay.kernel.group.transport.MessageVersions;
import io.mainstay.kernel.group.transport.PeerLink;
import io.mainstay.kernel.group.transport.RaftFrame;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;

/// Simulated links between all nodes. They lose, delay, duplicate and reorder frames, and are
/// partitioned in one or both directions.
final class SimNetwork {

    /// Position of the kind in a [RaftFrame], between the group and the API key.
    private static final int KIND_POSITION = 4;

    private static final long CALL_TIMEOUT_NANOS = 500 * SimScheduler.MS;

    /// The message versions of a node whose raft engine is one or two releases older.
    private static final MessageVersions OLDER =
            new MessageVersions(
                    MessageVersions.SUPPORTED.ranges().entrySet().stream()
                            .collect(
                                    Collectors.toMap(
                                            Map.Entry::getKey, each -> older(each.getValue()))));

    private static MessageVersions.Range older(MessageVersions.Range range) {
        int highest = Math.max(range.lowest(), range.highest() - 1);
        return new MessageVersions.Range(range.lowest(), (short) highest);
    }

    private final SimScheduler scheduler;
    private final RandomGenerator random;
    private final SimChecker.Counts counts;
    private final FaultMix mix;
    private final List<SimNode> members = new ArrayList<>();
    private final boolean[][] partitioned;

    /// Partitions that the sender detects, as with a refused connection.
    private final boolean[][] detected;

    /// Number of disconnects per pair of nodes. Frames in flight during a disconnect are lost.
    private final int[][] disconnects;

    private final List<Sent> sent = new ArrayList<>();
    final Map<Byte, Integer> framesByKind = new HashMap<>();

    SimNetwork(
            SimScheduler scheduler,
            RandomGenerator random,
            FaultMix mix,
            SimChecker.Counts counts,
            int nodes) {
        this.scheduler = scheduler;
        this.random = random;
        this.mix = mix;
        this.counts = counts;
        this.partitioned = new boolean[nodes + 1][nodes + 1];
        this.detected = new boolean[nodes + 1][nodes + 1];
        this.disconnects = new int[nodes + 1][nodes + 1];
    }

    void add(SimNode member) {
        members.add(member);
    }

    PeerLink linkOf(SimNode from) {
        int life = from.incarnation;
        return new PeerLink() {
            @Override
            public boolean sendRequest(int to, ByteBuffer frame) {
                return from.incarnation != life || SimNetwork.this.send(from.id, to, frame);
            }

            @Override
            public void sendResponse(int to, ByteBuffer frame) {
                sendRequest(to, frame);
            }

            @Override
            public BulkLink bulk() {
                return bulkOf(from);
            }

            @Override
            public MessageVersions versionsOf(int to) {
                return SimNetwork.this.versionsOf(to);
            }

            @Override
            public boolean canReach(int to, int group) {
                return !(partitioned[from.id][to] && detected[from.id][to]);
            }

            @Override
            public List<Integer> peers() {
                return members.stream()
                        .filter(other -> other.incarnation > 0 || other.id <= mix.nodesWithData)
                        .map(other -> other.id)
                        .filter(id -> id != from.id)
                        .toList();
            }

            @Override
            public void start(int node, String cluster, Receiver receiver) {
                from.receiver = receiver;
            }
        };
    }

    /// Returns a bulk link whose calls have latency, and fail if the request or the response is
    /// lost.
    private BulkLink bulkOf(SimNode from) {
        int life = from.incarnation;
        return new BulkLink() {
            @Override
            public CompletionStage<ByteBuffer> request(int to, ByteBuffer request) {
                if (SimSegments.isBlockingRepair(request)) {
                    // Such a request blocks its caller, and the single-threaded simulation could
                    // not respond meanwhile. So respond that the peer has no payloads.
                    return CompletableFuture.completedFuture(ByteBuffer.allocate(Long.BYTES));
                }
                CompletableFuture<ByteBuffer> response = new CompletableFuture<>();
                counts.pieces++;
                SimNode target = members.get(to - 1);
                Runnable lost =
                        () -> response.completeExceptionally(new IOException("no answer in time"));
                Consumer<Runnable> asker =
                        told -> {
                            if (from.up && from.incarnation == life) {
                                told.run();
                                from.afterStep();
                            }
                        };
                scheduler.schedule(CALL_TIMEOUT_NANOS, () -> asker.accept(lost));
                transmitCall(
                        from.id,
                        to,
                        () -> {
                            if (!target.up) {
                                return;
                            }
                            target.bulk
                                    .onRequest(from.id, request.duplicate())
                                    .whenComplete(
                                            (bytes, failure) ->
                                                    transmitCall(
                                                            to,
                                                            from.id,
                                                            () ->
                                                                    asker.accept(
                                                                            failure != null
                                                                                    ? lost
                                                                                    : () ->
                                                                                            response
                                                                                                    .complete(
                                                                                                            bytes))));
                            target.afterStep();
                        });
                return response;
            }

            @Override
            public void setHandler(Handler handler) {
                from.bulk = handler;
            }
        };
    }

    private void transmitCall(int from, int to, Runnable arrives) {
        if (partitioned[from][to] || random.nextDouble() < mix.loss) {
            return;
        }
        scheduler.schedule(
                (long) ((0.05 + random.nextDouble()) * SimScheduler.MS),
                () -> {
                    if (!partitioned[from][to]) {
                        arrives.run();
                    }
                });
    }

    private MessageVersions versionsOf(int node) {
        return node == mix.olderNode ? OLDER : MessageVersions.SUPPORTED;
    }

    /// An older node would drop a version that it does not support.
    private void checkVersion(int to, ByteBuffer frame) {
        if (frame.get(KIND_POSITION) == RaftFrame.REQUEST) {
            short api = frame.getShort(KIND_POSITION + 1);
            short version = frame.getShort(KIND_POSITION + 3);
            SimChecker.require(
                    version <= versionsOf(to).ranges().get(api).highest(),
                    "node %d was asked %d in version %d",
                    to,
                    api,
                    version);
        }
    }

    private boolean send(int from, int to, ByteBuffer frame) {
        checkVersion(to, frame);
        SimNode target = members.get(to - 1);
        if (partitioned[from][to] && detected[from][to]
                || !target.up && target.incarnation % 2 == 0) {
            return false;
        }
        sent.add(new Sent(from, to, frame));
        return true;
    }

    /// Transmits the frames that a node has sent in one step. The engine iterates over voters in
    /// `Set` order, which differs between JVMs, and so do its correlation ids and voter lists. None
    /// of these may influence a frame's fate or be part of the trace.
    void flush() {
        sent.sort(
                Comparator.comparingInt(Sent::to)
                        .thenComparingInt(each -> each.frame.getInt(0))
                        .thenComparingInt(each -> each.frame.get(KIND_POSITION))
                        .thenComparingInt(each -> each.frame.getShort(KIND_POSITION + 1)));
        for (Sent each : sent) {
            transmit(each.from, each.to, each.frame);
        }
        sent.clear();
    }

    private void transmit(int from, int to, ByteBuffer frame) {
        counts.frames++;
        framesByKind.merge(frame.get(KIND_POSITION), 1, Integer::sum);
        scheduler.mix(from * 31L + to);
        scheduler.mix(frame.getLong(0));
        scheduler.mix(frame.limit());
        SimNode target = members.get(to - 1);
        if (partitioned[from][to] || !target.up || random.nextDouble() < mix.loss) {
            return;
        }
        deliver(from, target, frame);
        if (random.nextDouble() < mix.duplicates) {
            deliver(from, target, frame);
        }
    }

    private record Sent(int from, int to, ByteBuffer frame) {}

    private void deliver(int from, SimNode target, ByteBuffer frame) {
        double ms = 0.05 + random.nextDouble() * 0.5;
        if (mix.delayMs > 0 && random.nextInt(8) == 0) {
            ms += random.nextDouble() * mix.delayMs;
        }
        int connection = disconnects[from][target.id];
        scheduler.schedule(
                (long) (ms * SimScheduler.MS),
                () -> {
                    if (!partitioned[from][target.id]
                            && disconnects[from][target.id] == connection) {
                        target.receive(from, frame.duplicate());
                    }
                });
    }

    /// Partitions one direction of a link, one pair of nodes, or one node from all others.
    void partitionRandomly() {
        int a = 1 + random.nextInt(members.size());
        int b = 1 + random.nextInt(members.size());
        for (boolean[] row : detected) {
            for (int to = 0; to < row.length; to++) {
                row[to] = random.nextBoolean();
            }
        }
        switch (random.nextInt(4)) {
            case 0 -> partitioned[a][b] = a != b;
            case 1 -> {
                partitioned[a][b] = a != b;
                partitioned[b][a] = a != b;
            }
            default -> isolate(a);
        }
    }

    /// Closes the connections between two nodes; both notice soon.
    void dropConnections() {
        int a = 1 + random.nextInt(members.size());
        int b = 1 + random.nextInt(members.size());
        if (a != b) {
            disconnects[a][b]++;
            disconnects[b][a]++;
            notifyDisconnected(a, b);
            notifyDisconnected(b, a);
        }
    }

    private void notifyDisconnected(int node, int other) {
        scheduler.schedule(
                random.nextInt(1_000_000), () -> members.get(node - 1).onDisconnected(other));
    }

    /// Makes connection attempts to a node whose process has died fail as refused.
    void refuseConnections(SimNode dead) {
        for (SimNode other : members) {
            if (other != dead) {
                scheduler.schedule(
                        (1 + random.nextInt(60)) * SimScheduler.MS,
                        () -> {
                            if (!dead.up
                                    && !partitioned[other.id][dead.id]
                                    && !partitioned[dead.id][other.id]) {
                                other.onConnectionRefused(dead.id);
                            }
                        });
            }
        }
    }

    boolean isPartitioned(int from, int to) {
        return partitioned[from][to];
    }

    void cut(int one, int other) {
        partitioned[one][other] = true;
        partitioned[other][one] = true;
    }

    void isolate(int node) {
        for (int other = 1; other < partitioned.length; other++) {
            partitioned[node][other] = other != node;
            partitioned[other][node] = other != node;
        }
    }

    /// Closes a node's connections across the present partitions, as their idle timeout does.
    void detectPartitions(int node) {
        java.util.Arrays.fill(detected[node], true);
    }

    void heal() {
        for (boolean[] row : partitioned) {
            java.util.Arrays.fill(row, false);
        }
    }
}
