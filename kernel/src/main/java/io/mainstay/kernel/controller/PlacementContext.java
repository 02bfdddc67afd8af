package io.mainstay.kernel.controller;

import io.mainstay.kernel.cluster.ClusterMember;
import io.mainstay.kernel.group.MachineId;
import io.mainstay.kernel.group.RaftGroup;
import io.mainstay.kernel.host.RaftGroups;
import io.mainstay.kernel.placement.DataGroupCommand;
import io.mainstay.kernel.placement.DataGroups;
import io.mainstay.kernel.placement.NodeRoles;
import io.mainstay.kernel.runtime.CommandWriter;
import io.mainstay.kernel.runtime.EncodedCommand;
import io.mainstay.platform.Clock;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/// Gives the controller and the reconcilers access to `meta`, and runs their asynchronous steps.
///
/// Every future that it returns completes within [#runCallbacks], so their state is confined to the
/// thread that ticks.
final class PlacementContext {
    private static final Logger LOG = LoggerFactory.getLogger(PlacementContext.class);
    private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(500);
    private static final long MAX_PENDING_BYTES = 4 << 20;

    final RaftGroups groups;
    final ClusterProbe probe;
    final Clock clock;
    final int self;

    private final Supplier<DataGroups> intent;
    private final CommandWriter<Boolean> writer;
    private final Runnable wakeUp;
    private final Queue<Runnable> callbacks = new ConcurrentLinkedQueue<>();
    private final Set<String> running = new HashSet<>();
    private final Map<String, Long> retryAt = new HashMap<>();

    PlacementContext(
            RaftGroups groups,
            Supplier<DataGroups> intent,
            ClusterProbe probe,
            Clock clock,
            Runnable wakeUp) {
        this.groups = groups;
        this.intent = intent;
        this.probe = probe;
        this.clock = clock;
        this.wakeUp = wakeUp;
        this.self = groups.nodeId();
        this.writer = new CommandWriter<>(groups.meta(), MachineId.DATA_GROUPS, MAX_PENDING_BYTES);
    }

    /// Returns this node's view, which may be arbitrarily old. See [#currentIntent].
    DataGroups intent() {
        return intent.get();
    }

    /// Reads the intent linearizably.
    CompletableFuture<DataGroups> currentIntent() {
        return readBarrier(groups.meta()).thenApply(_ -> intent());
    }

    /// See [RaftGroup#awaitReadable].
    CompletableFuture<Boolean> readBarrier(RaftGroup group) {
        CompletableFuture<Boolean> done = new CompletableFuture<>();
        group.awaitReadable(
                () -> done.complete(true),
                outcome -> done.completeExceptionally(new IOException(outcome.toString())));
        return confine(done);
    }

    /// Writes a command, also if the disk is full. Any thread.
    ///
    /// @return whether it is known to have taken effect
    CompletableFuture<Boolean> submit(DataGroupCommand command) {
        CompletableFuture<Boolean> done = new CompletableFuture<>();
        writer.write(
                EncodedCommand.of(DataGroupCommand.CODEC, command, true),
                result -> done.complete(result.orElse(false)));
        return confine(done);
    }

    <T> CompletableFuture<T> confine(CompletableFuture<T> future) {
        return future.whenCompleteAsync(
                (_, _) -> {},
                callback -> {
                    callbacks.add(callback);
                    wakeUp.run();
                });
    }

    List<NodeRoles> roles() {
        return probe.members().byNode().values().stream().map(ClusterMember::roles).toList();
    }

    boolean isAlone() {
        return probe.members().byNode().size() < 2;
    }

    /// Starts a step, unless one with this name is running or has just failed.
    ///
    /// @param step returns whether it made progress
    void start(String name, Supplier<CompletableFuture<Boolean>> step) {
        if (retryAt.containsKey(name) || running.contains(name)) {
            return;
        }
        CompletableFuture<Boolean> result = step.get();
        running.add(name);
        var unused =
                result.whenComplete(
                        (progressed, failure) -> {
                            running.remove(name);
                            if (failure != null || !progressed) {
                                retryAt.put(name, clock.nanoTime() + RETRY_NANOS);
                            }
                            if (failure != null && !(failure.getCause() instanceof IOException)) {
                                LOG.error("Placement step '{}' failed; retrying", name, failure);
                            }
                        });
    }

    void runCallbacks() {
        for (Runnable callback = callbacks.poll(); callback != null; callback = callbacks.poll()) {
            callback.run();
        }
        long now = clock.nanoTime();
        retryAt.values().removeIf(at -> now - at >= 0);
    }
}
