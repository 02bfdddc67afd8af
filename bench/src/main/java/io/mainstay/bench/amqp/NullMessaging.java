package io.mainstay.bench.amqp;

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
import io.mainstay.messaging.topology.command.TopologyCommand.ApplyChange;
import io.mainstay.messaging.topology.command.TopologyCommand.Boot;
import io.mainstay.messaging.topology.command.TopologyCommand.ConnectionClosed;
import io.mainstay.messaging.topology.state.TopologyMachine;

import org.jspecify.annotations.Nullable;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;

/// A messaging implementation that persists nothing: the topology state machine without a log, and
/// one [NullQueue] per queue.
final class NullMessaging implements Messaging, Topology, ClientConnections {

    private final SlotMap slots = new SlotMap(1);
    private final TopologyMachine machine = new TopologyMachine(() -> slots);
    private final Map<Long, NullQueue> queues = new ConcurrentHashMap<>();
    private final TrafficCounters traffic = new TrafficCounters();
    private long offset;

    NullMessaging() {
        apply(new Boot(1));
    }

    private synchronized Result<TopologyUpdate> apply(TopologyCommand command) {
        Result<TopologyUpdate> outcome = machine.apply(++offset, 0, command).reply();
        machine.publish(offset);
        queues.keySet().removeIf(id -> view().queue(id) == null);
        return outcome;
    }

    NullQueue queue(QueueView view) {
        NullQueue existing = queues.get(view.id());
        return existing == null
                ? queues.computeIfAbsent(view.id(), id -> new NullQueue(view))
                : existing;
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
        return CompletableFuture.completedFuture(apply(new ApplyChange(1, change)));
    }

    @Override
    public CompletableFuture<Result<TopologyUpdate>> changeIf(
            WriteCondition condition, TopologyChange change) {
        throw new UnsupportedOperationException();
    }

    @Override
    public CompletableFuture<Void> awaitLatest() {
        return CompletableFuture.completedFuture(null);
    }

    @Override
    public CompletableFuture<Result<TopologyUpdate>> onConnectionClosed(String owner) {
        return CompletableFuture.completedFuture(apply(new ConnectionClosed(owner)));
    }

    @Override
    public TrafficCounters traffic() {
        return traffic;
    }

    @Override
    public ClientConnections clients() {
        return this;
    }

    @Override
    public void onOpened(ClientConnection connection) {
        // The benchmark does not need connection tracking.
    }

    @Override
    public void onClosed(ClientConnection connection) {
        // The benchmark does not need connection tracking.
    }

    @Override
    public @Nullable ClientConnection connection(String id) {
        return null;
    }

    @Override
    public Collection<ClientConnection> connections() {
        return List.of();
    }

    @Override
    public QueueSession openSession(Executor executor, String name) {
        return new NullQueueSession(this, executor);
    }

    @Override
    public Map<QueueView.Type, MessageCounts> counts() {
        return Map.of();
    }

    @Override
    public boolean isAvailable(QueueView queue) {
        return true;
    }

    @Override
    public QueueStats stats(QueueView queue) {
        return QueueStats.NONE;
    }
}
