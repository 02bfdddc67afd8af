package io.mainstay.head.amqp;

import io.mainstay.common.Result;
import io.mainstay.common.codec.WriteCondition;
import io.mainstay.kernel.cluster.SlotMap;
import io.mainstay.messaging.api.ClientConnections;
import io.mainstay.messaging.api.MessageCounts;
import io.mainstay.messaging.api.Messaging;
import io.mainstay.messaging.api.QueueSession;
import io.mainstay.messaging.api.QueueStats;
import io.mainstay.messaging.api.QueueView;
import io.mainstay.messaging.api.Topology;
import io.mainstay.messaging.api.TopologyChange;
import io.mainstay.messaging.api.TopologyUpdate;
import io.mainstay.messaging.api.TopologyView;
import io.mainstay.messaging.api.TrafficCounters;
import io.mainstay.messaging.topology.command.TopologyCommand;
import io.mainstay.messaging.topology.state.TopologyMachine;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;

/// In-memory messaging: the real topology state machine without a log, and queues as lists. A
/// single lock guards everything.
///
/// Publishes can be delayed ([#holdPublishes]) to test which methods wait for them.
final class FakeMessaging implements Messaging, Topology {

    private static final SlotMap SLOTS = new SlotMap(8);

    private final TopologyMachine machine = new TopologyMachine(() -> SLOTS);
    private final Map<Long, FakeQueue> queues = new HashMap<>();
    private final List<ClientConnections.ClientConnection> connections =
            new CopyOnWriteArrayList<>();
    private final List<Runnable> held = new ArrayList<>();
    private final Set<String> down = ConcurrentHashMap.newKeySet();
    private final TrafficCounters traffic = new TrafficCounters();
    private final List<TopologyChange> remoteChanges = new ArrayList<>();
    private boolean holding;
    private volatile boolean leaderless;
    private long offset;

    FakeMessaging() {
        apply(new TopologyCommand.Boot(1));
    }

    synchronized Result<TopologyUpdate> apply(TopologyCommand command) {
        Result<TopologyUpdate> outcome = machine.apply(++offset, 0, command).reply();
        machine.publish(offset);
        for (FakeQueue queue : List.copyOf(queues.values())) {
            if (view().queue(queue.view.id()) == null) {
                queues.remove(queue.view.id());
                queue.onDeleted();
            }
        }
        return outcome;
    }

    synchronized FakeQueue queue(QueueView view) {
        return queues.computeIfAbsent(view.id(), id -> new FakeQueue(view, this));
    }

    /// Records a change made on another node. It becomes visible here after a topology refresh.
    synchronized void changeOnOtherNode(TopologyChange change) {
        remoteChanges.add(change);
    }

    /// Keeps all later publishes pending and invisible until [#releasePublishes].
    synchronized void holdPublishes() {
        holding = true;
    }

    synchronized void releasePublishes() {
        holding = false;
        held.forEach(Runnable::run);
        held.clear();
    }

    synchronized int heldPublishes() {
        return held.size();
    }

    synchronized void publish(Runnable publish) {
        if (holding) {
            held.add(publish);
        } else {
            publish.run();
        }
    }

    /// Sets whether publishes wait for a leader and fill the connection's pending limit.
    void leaderless(boolean is) {
        leaderless = is;
    }

    boolean leaderless() {
        return leaderless;
    }

    /// Makes the queue's raft group unavailable.
    void takeDown(String queue) {
        down.add(queue);
    }

    @Override
    public Map<QueueView.Type, MessageCounts> counts() {
        return Map.of();
    }

    @Override
    public boolean isAvailable(QueueView queue) {
        return !down.contains(queue.name());
    }

    @Override
    public Topology topology() {
        return this;
    }

    @Override
    public TopologyView view() {
        return machine.view();
    }

    @Override
    public CompletableFuture<Result<TopologyUpdate>> change(TopologyChange change) {
        return CompletableFuture.completedFuture(apply(new TopologyCommand.ApplyChange(1, change)));
    }

    @Override
    public CompletableFuture<Result<TopologyUpdate>> changeIf(
            WriteCondition condition, TopologyChange change) {
        throw new UnsupportedOperationException();
    }

    @Override
    public synchronized CompletableFuture<Void> awaitLatest() {
        remoteChanges.forEach(this::change);
        remoteChanges.clear();
        return CompletableFuture.completedFuture(null);
    }

    @Override
    public CompletableFuture<Result<TopologyUpdate>> onConnectionClosed(String owner) {
        return CompletableFuture.completedFuture(
                apply(new TopologyCommand.ConnectionClosed(owner)));
    }

    @Override
    public TrafficCounters traffic() {
        return traffic;
    }

    @Override
    public ClientConnections clients() {
        return new ClientConnections() {
            @Override
            public void onOpened(ClientConnection connection) {
                connections.add(connection);
            }

            @Override
            public void onClosed(ClientConnection connection) {
                connections.remove(connection);
            }

            @Override
            public @Nullable ClientConnection connection(String id) {
                return connections.stream()
                        .filter(connection -> connection.id().equals(id))
                        .findFirst()
                        .orElse(null);
            }

            @Override
            public Collection<ClientConnection> connections() {
                return connections;
            }
        };
    }

    @Override
    public QueueSession openSession(Executor executor, String name) {
        return new FakeSession(this, executor);
    }

    @Override
    public synchronized QueueStats stats(QueueView queue) {
        return queue(queue).stats();
    }
}
