package io.mainstay.registry.shard;

import io.mainstay.common.Result;
import io.mainstay.kernel.group.ProposalOutcome;
import io.mainstay.kernel.runtime.EncodedCommand;
import io.mainstay.kernel.runtime.LeaderCalls;
import io.mainstay.kernel.runtime.ReplicatedService;
import io.mainstay.platform.Clock;
import io.mainstay.registry.api.InstanceKey;
import io.mainstay.registry.api.RegistryConflict;
import io.mainstay.registry.api.ServiceName;
import io.mainstay.registry.state.RegistryMachine;

import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.ToIntFunction;

/// Writes to the raft group that owns a service's slot, and waits while the slot moves. The writes of
/// one instance keep their order. Thread-safe.
public final class ShardWriter {
    private static final long MAX_WAIT_NANOS = Duration.ofSeconds(8).toNanos();

    /// The heap of a pending write, beside its command.
    private static final int WRITE_BYTES = 256;

    private final ReplicatedService<RegistryMachine, Result<Long>> replicas;
    private final ToIntFunction<ServiceName> ownerOf;
    private final ScopeLoader loader;
    private final Executor cacheThread;
    private final Clock clock;
    private final long maxPendingBytes;
    private final InstanceSequencer sequencer = new InstanceSequencer();
    private final Queue<Runnable> retries = new ConcurrentLinkedQueue<>();
    private final AtomicLong pendingBytes = new AtomicLong();

    ShardWriter(
            ReplicatedService<RegistryMachine, Result<Long>> replicas,
            ToIntFunction<ServiceName> ownerOf,
            ScopeLoader loader,
            Executor cacheThread,
            Clock clock,
            long maxPendingBytes) {
        this.replicas = replicas;
        this.ownerOf = ownerOf;
        this.loader = loader;
        this.cacheThread = cacheThread;
        this.clock = clock;
        this.maxPendingBytes = maxPendingBytes;
    }

    /// Completes once the change is visible on this node.
    public void write(InstanceKey key, EncodedCommand command, Consumer<Result<Long>> done) {
        long bytes = WRITE_BYTES + (long) command.bytes().remaining();
        if (pendingBytes.addAndGet(bytes) > maxPendingBytes) {
            pendingBytes.addAndGet(-bytes);
            done.accept(
                    new Result.Rejected<>(
                            ProposalOutcome.Reason.OVERLOADED,
                            "Too many changes of the registry are pending; try again."));
            return;
        }
        long deadline = clock.nanoTime() + MAX_WAIT_NANOS;
        sequencer.run(
                key,
                ended ->
                        attempt(
                                key,
                                command,
                                deadline,
                                result -> {
                                    Runnable respond =
                                            () -> {
                                                pendingBytes.addAndGet(-bytes);
                                                try {
                                                    done.accept(result);
                                                } finally {
                                                    ended.run();
                                                }
                                            };
                                    if (result.isApplied()
                                            || result.isRejectedAs(Result.Kind.CONFLICT)) {
                                        // A link's event loop must not wait for the cache.
                                        cacheThread.execute(
                                                () ->
                                                        loader.awaitWrite(
                                                                key,
                                                                result.orElse(Long.MAX_VALUE),
                                                                respond));
                                    } else {
                                        respond.run();
                                    }
                                }));
    }

    private void attempt(
            InstanceKey key, EncodedCommand command, long deadline, Consumer<Result<Long>> done) {
        ServiceName name = ServiceName.of(key);
        if (clock.nanoTime() - deadline > 0) {
            done.accept(
                    new Result.Rejected<>(
                            Result.Kind.UNAVAILABLE,
                            "The shard of service %s is moving or does not respond; try again."
                                    .formatted(name)));
            return;
        }
        replicas.write(
                ownerOf.applyAsInt(name),
                new EncodedCommand(
                        command.level(), command.bytes().duplicate(), command.freesSpace()),
                reply -> {
                    Result<Long> result = Result.flatten(reply);
                    if (result instanceof Result.Rejected<Long> rejected
                            && rejected.reason() == RegistryConflict.MOVED) {
                        retries.add(() -> attempt(key, command, deadline, done));
                    } else {
                        done.accept(result);
                    }
                });
    }

    /// Proposes this leader's own decision, which has no effect if the leadership or the slot has moved.
    public void writeAsLeader(
            ServiceName name, EncodedCommand command, Consumer<Result<Long>> done) {
        int group = ownerOf.applyAsInt(name);
        var replica = replicas.local(group);
        if (replica == null) {
            done.accept(LeaderCalls.notLeader(group));
        } else {
            replica.writeAsLeader(command, reply -> done.accept(Result.flatten(reply)));
        }
    }

    /// Repeats the writes that met a moving slot.
    void retry() {
        for (int left = retries.size(); left > 0; left--) {
            if (retries.poll() instanceof Runnable write) {
                write.run();
            }
        }
    }
}
