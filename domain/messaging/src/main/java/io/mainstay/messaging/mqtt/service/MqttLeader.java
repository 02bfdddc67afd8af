package io.mainstay.messaging.mqtt.service;

import io.mainstay.common.Result;
import io.mainstay.kernel.runtime.LeaderCalls;
import io.mainstay.kernel.runtime.Replica;
import io.mainstay.messaging.api.QueueView;
import io.mainstay.messaging.mqtt.command.BatchReply;
import io.mainstay.messaging.mqtt.command.MqttCommand;
import io.mainstay.messaging.mqtt.command.VhostId;
import io.mainstay.messaging.mqtt.state.MqttMachine;
import io.mainstay.platform.Clock;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntConsumer;

/// The work of one term as the leader of the MQTT state: forwards the outbox, expires leases and sessions, and deletes the queues of ended sessions. Private methods run on `thread`.
final class MqttLeader implements MqttMachine.Listener, AutoCloseable {
    static final Duration TICK = Duration.ofMillis(250);

    /// Counted in ticks, so that a pause of this process expires no lease.
    private static final int LEASE_TICKS = 40;

    private static final int SWEEP_TICKS = 120;

    /// Shorter than the timeout of the call.
    private static final int AWAIT_TICKS = 12;

    private record Waiter(
            List<Long> sequences, long sinceTick, CompletableFuture<Result<List<Long>>> result) {}

    private final Replica<MqttMachine, BatchReply> replica;
    private final Executor thread;
    private final MqttQueues queues;
    private final Clock clock;
    private final NodeTimeout nodeTimeout;
    private final IntConsumer notifyEvicted;
    private final OutboxForwarder forwarder;

    /// The tick at which each lease was first seen with its latest batch.
    private final Map<MqttCommand.ExpireLease, Long> renewals = new HashMap<>();

    private final ArrayDeque<Waiter> waiters = new ArrayDeque<>();

    /// The waiters for sequences that the forwarder has not loaded yet.
    private final List<Waiter> earlyWaiters = new ArrayList<>();

    private long ticks;
    private boolean wantsLoad = true;
    private boolean isLoading;
    private boolean isRemoving;
    private volatile boolean closed;

    MqttLeader(
            Replica<MqttMachine, BatchReply> replica,
            Executor thread,
            MqttQueues queues,
            Clock clock,
            NodeTimeout nodeTimeout,
            IntConsumer notifyEvicted) {
        this.replica = replica;
        this.thread = thread;
        this.queues = queues;
        this.clock = clock;
        this.nodeTimeout = nodeTimeout;
        this.notifyEvicted = notifyEvicted;
        this.forwarder = new OutboxForwarder(queues, this::removeForwarded);
    }

    private void execute(Runnable task) {
        thread.execute(
                () -> {
                    if (!closed) {
                        task.run();
                    }
                });
    }

    private boolean isUsed() {
        return replica.machine().stats().limitBytes() > 0;
    }

    void tick() {
        if (isUsed()) {
            execute(this::onTick);
        }
    }

    private void onTick() {
        MqttMachine.Stats stats = replica.machine().stats();
        renewals.keySet().retainAll(stats.leases());
        for (MqttCommand.ExpireLease lease : stats.leases()) {
            if (nodeTimeout.mayReturn(lease.node())) {
                renewals.remove(lease);
            } else if (ticks - renewals.computeIfAbsent(lease, _ -> ticks) >= LEASE_TICKS) {
                write(lease);
            }
        }
        if (stats.nextDeadlineMs() <= clock.wallMs()) {
            write(new MqttCommand.ExpireDue());
        }
        if (ticks++ % SWEEP_TICKS == 0) {
            sweep();
        }
        failWaiters(ticks - AWAIT_TICKS);
        wantsLoad |= stats.outboxBytes() > 0;
        load();
        forwarder.retryFailed();
    }

    private void write(MqttCommand command) {
        replica.writeAsLeader(MqttStore.encode(command), _ -> {});
    }

    /// Reads the state, and then waits until the topology is at least as new.
    private <T> void read(Function<MqttMachine, T> query, Consumer<T> done, Runnable onFailure) {
        replica.read(
                query,
                result ->
                        execute(
                                () ->
                                        queues.awaitTopology(
                                                isCurrent -> {
                                                    if (isCurrent
                                                            && !closed
                                                            && result
                                                                    instanceof
                                                                    Result.Applied<T>(T value)) {
                                                        done.accept(value);
                                                    } else {
                                                        onFailure.run();
                                                    }
                                                })));
    }

    private void load() {
        if (isLoading || !wantsLoad) {
            return;
        }
        isLoading = true;
        wantsLoad = false;
        long after = forwarder.lastSequence();
        read(
                machine -> machine.outboxAfter(after),
                tail -> {
                    isLoading = false;
                    forwarder.add(tail);
                    earlyWaiters.removeIf(this::tryAwait);
                    load();
                },
                () -> {
                    isLoading = false;
                    wantsLoad = true;
                });
    }

    private void removeForwarded() {
        MqttCommand.Forwarded command = isRemoving ? null : forwarder.takeForwarded();
        if (command != null) {
            isRemoving = true;
            replica.writeAsLeader(
                    MqttStore.encode(command),
                    result ->
                            execute(
                                    () -> {
                                        isRemoving = false;
                                        if (result instanceof Result.Applied) {
                                            removeForwarded();
                                        } else {
                                            forwarder.putBack(command);
                                        }
                                    }));
        }
    }

    /// Serves [MqttStore#awaitForwarded].
    void awaitForwarded(List<Long> sequences, Consumer<Result<List<Long>>> done) {
        thread.execute(
                () -> {
                    Waiter waiter = new Waiter(sequences, ticks, new CompletableFuture<>());
                    var _ = waiter.result.thenAccept(done);
                    waiters.add(waiter);
                    if (closed) {
                        failWaiters(ticks);
                    } else if (!tryAwait(waiter)) {
                        earlyWaiters.add(waiter);
                    }
                });
    }

    private boolean tryAwait(Waiter waiter) {
        boolean isLoaded =
                waiter.sequences.stream().allMatch(each -> each <= forwarder.lastSequence());
        if (isLoaded) {
            forwarder.await(
                    waiter.sequences,
                    rejected -> waiter.result.complete(new Result.Applied<>(rejected)));
        }
        return isLoaded;
    }

    private void failWaiters(long upToTick) {
        while (!waiters.isEmpty()
                && (waiters.element().sinceTick <= upToTick || waiters.element().result.isDone())) {
            waiters.remove().result.complete(LeaderCalls.notLeader(replica.id()));
        }
        earlyWaiters.removeIf(waiter -> waiter.result.isDone());
    }

    /// Removes the state of deleted virtual hosts, and the queues whose deletion was missed.
    private void sweep() {
        read(
                MqttMachine::vhosts,
                vhosts ->
                        vhosts.stream()
                                .filter(vhost -> !queues.exists(vhost))
                                .forEach(vhost -> write(new MqttCommand.DropVhost(vhost))),
                () -> {});
        // An owner is stored before its queue is declared, so the queues are listed first.
        Map<Long, List<QueueView>> owned = queues.ownedQueues();
        read(
                machine -> machine.endedOwners(owned.keySet()),
                ended ->
                        ended.forEach(
                                owner ->
                                        owned.getOrDefault(owner, List.of())
                                                .forEach(
                                                        queue ->
                                                                queues.delete(
                                                                        queue.vhost(),
                                                                        queue.name()))),
                () -> {});
    }

    @Override
    public void onOutboxChanged() {
        execute(
                () -> {
                    wantsLoad = true;
                    load();
                });
    }

    @Override
    public void onEvicted(int node) {
        execute(() -> notifyEvicted.accept(node));
    }

    @Override
    public void onQueueReleased(VhostId vhost, String queue) {
        execute(() -> queues.delete(vhost.name(), queue));
    }

    @Override
    public void close() {
        closed = true;
        replica.machine().setListener(null);
        if (isUsed()) {
            thread.execute(
                    () -> {
                        forwarder.close();
                        failWaiters(ticks);
                    });
        }
    }
}
