package io.mainstay.keyspace.service;

import io.mainstay.common.Result;
import io.mainstay.common.codec.FieldCodec;
import io.mainstay.kernel.group.Feature;
import io.mainstay.kernel.rpc.RpcMethod;
import io.mainstay.kernel.rpc.RpcResponses;
import io.mainstay.kernel.runtime.EncodedCommand;
import io.mainstay.kernel.runtime.LeaderContext;
import io.mainstay.kernel.runtime.Replica;
import io.mainstay.kernel.runtime.ServiceRuntime;
import io.mainstay.keyspace.command.KeyspaceCommand;
import io.mainstay.keyspace.state.CommandOutcome;
import io.mainstay.keyspace.state.KeyspaceMachine;
import io.mainstay.keyspace.state.KeyspaceState;
import io.mainstay.keyspace.state.MemorySettings;
import io.mainstay.keyspace.view.collection.KeyHasher;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.Collections;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/// The leader's work in one term: it initializes the keyspace, removes expired keys, and adapts the
/// automatic memory limit to the smallest heap. Other groups copy the home group's seed and limits. Thread-safe.
final class KeyspaceLeader {
    /// Returns a node's max heap in bytes.
    static final RpcMethod<Boolean, Long> HEAP =
            new RpcMethod<>(
                    RpcMethod.Numbers.KEYSPACE_HEAP,
                    RpcMethod.DEFAULT_TIMEOUT_MS,
                    FieldCodec.FLAG,
                    FieldCodec.LONG);

    private static final long MAX_AHEAD_MS = 1_000;
    private static final int MIN_EXPIRED_KEYS = 1_000;
    private static final int MAX_EXPIRED_KEYS = 8_000;
    private static final Duration LIMIT_INTERVAL = Duration.ofSeconds(10);

    private final Replica<KeyspaceMachine, CommandOutcome> replica;
    private final KeyspaceHost host;
    private final KeyspaceNode node;
    private final KeyspaceNode home;
    private final AtomicBoolean isWriting = new AtomicBoolean();
    private final AtomicBoolean isLimiting = new AtomicBoolean();

    private KeyspaceLeader(
            Replica<KeyspaceMachine, CommandOutcome> replica,
            KeyspaceNode node,
            KeyspaceNode home) {
        this.node = node;
        this.home = home;
        this.replica = replica;
        this.host = node.host;
    }

    static AutoCloseable start(
            LeaderContext<KeyspaceMachine, CommandOutcome> term,
            KeyspaceNode node,
            KeyspaceNode home) {
        KeyspaceHost host = node.host;
        KeyspaceLeader leader = new KeyspaceLeader(term.replica(), node, home);
        leader.maintain(MIN_EXPIRED_KEYS);
        term.every(ServiceRuntime.TICK, () -> leader.maintain(MIN_EXPIRED_KEYS));
        if (node.isHome()) {
            term.every(LIMIT_INTERVAL, () -> host.rpc().callAll(HEAP, true, leader::adaptLimit));
        }
        term.every(ServiceRuntime.TICK, leader::followLimits);
        return new NodeProber(term.replica(), host).start(term);
    }

    private void maintain(int maxKeys) {
        KeyspaceState view = replica.machine().view();
        long nowMs = replica.group().timeMs();
        // Reads use the time of the last command if that is later, so a step back needs a command.
        boolean isDue =
                !view.clients().hasLevel6()
                        || view.keyspace().nextDeadlineMs() < nowMs
                        || view.timeMs() - nowMs > MAX_AHEAD_MS;
        if (!isDue
                || !(node.isHome() || home.view().isInitialized())
                || isWriting.getAndSet(true)) {
            return;
        }
        write(
                nextCommand(view, maxKeys),
                result -> {
                    isWriting.set(false);
                    // Only a backlog is worth another entry before the next tick.
                    if (result instanceof Result.Applied
                            && replica.machine().view().keyspace().nextDeadlineMs()
                                    < view.timeMs()) {
                        maintain(Math.min(2 * maxKeys, MAX_EXPIRED_KEYS));
                    }
                });
    }

    /// The master stays the node that clients have seen so far: the leader, or before that the leader of `meta`.
    private KeyspaceCommand nextCommand(KeyspaceState view, int maxKeys) {
        int self = host.rpc().transport().self();
        if (view.isInitialized()) {
            return view.clients().hasLevel6()
                    ? new KeyspaceCommand.Expire(maxKeys)
                    : new KeyspaceCommand.SetMaster(self);
        }
        if (!node.isHome()) {
            // With one seed, a SCAN cursor is valid in every group.
            KeyHasher hasher = home.view().keyspace().hasher();
            return new KeyspaceCommand.InitializeAtLevel6(
                    new KeyspaceCommand.Initialize(
                            hasher.seed0(), hasher.seed1(), home.view().memory().automaticBytes()),
                    self);
        }
        var initialize =
                new KeyspaceCommand.Initialize(
                        host.newSecret(),
                        host.newSecret(),
                        host.heapBytes() / MemorySettings.HEAP_PER_AUTOMATIC_LIMIT);
        int metaLeader = host.meta().status().leader();
        return new KeyspaceCommand.InitializeAtLevel6(
                initialize, metaLeader < 0 ? self : metaLeader);
    }

    private void followLimits() {
        if (limitCommand(node.view()) instanceof KeyspaceCommand command
                && !isLimiting.getAndSet(true)) {
            write(command, _ -> isLimiting.set(false));
        }
    }

    private @Nullable KeyspaceCommand limitCommand(KeyspaceState view) {
        KeyspaceState model = node.isHome() ? view : home.view();
        if (!view.isInitialized() || !model.isInitialized() || home.master() < 0) {
            return null;
        }
        if (view.memory().automaticBytes() != model.memory().automaticBytes()) {
            return new KeyspaceCommand.SetLimit(true, model.memory().automaticBytes());
        }
        if (view.memory().configuredBytes() != model.memory().configuredBytes()) {
            return new KeyspaceCommand.SetLimit(false, model.memory().configuredBytes());
        }
        if (node.isHome()
                && view.memory().configuredBytes() == 0
                && host.features().isEnabled(Feature.FULL_HEAP)) {
            return new KeyspaceCommand.UseSharedLimit();
        }
        return node.exceedsShare() ? new KeyspaceCommand.Evict(node.limitBytes()) : null;
    }

    /// Raises the limit only if every node has responded.
    private void adaptLimit(RpcResponses<Long> heaps) {
        KeyspaceState view = replica.machine().view();
        long limit =
                Collections.min(heaps.byNode().values()) / MemorySettings.HEAP_PER_AUTOMATIC_LIMIT;
        long current = view.memory().automaticBytes();
        if (view.isInitialized()
                && (limit < current || (limit > current && heaps.unresponsive().isEmpty()))) {
            write(new KeyspaceCommand.SetLimit(true, limit), _ -> {});
        }
    }

    private void write(KeyspaceCommand command, Consumer<Result<CommandOutcome>> done) {
        replica.writeAsLeader(EncodedCommand.of(KeyspaceCommand.CODEC, command, true), done);
    }
}
