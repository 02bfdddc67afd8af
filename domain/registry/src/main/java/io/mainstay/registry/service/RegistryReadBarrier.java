package io.mainstay.registry.service;

import io.mainstay.common.Check;
import io.mainstay.common.Result;
import io.mainstay.kernel.group.RaftGroup;
import io.mainstay.kernel.runtime.ReadBarrier;
import io.mainstay.kernel.runtime.ReadBarrier.WithoutQuorum;
import io.mainstay.kernel.runtime.ServiceRuntime;
import io.mainstay.platform.Clock;
import io.mainstay.registry.api.ReadScope;
import io.mainstay.registry.api.ServiceName;
import io.mainstay.registry.shard.RegistryShards;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/// Confirms with the leaders that this node's views are current. For protocols whose clients send
/// no revision, and would replace their list with an older one. Thread-safe.
///
/// A callback receives false or a rejection if the barrier [fails][WithoutQuorum#FAIL]. It may run on an apply
/// thread, and must not block.
public final class RegistryReadBarrier {
    public static final Result<Result.Empty> UNCONFIRMED =
            new Result.Rejected<>(
                    Result.Kind.UNAVAILABLE,
                    "This node cannot confirm that its registry is current; try another node.");

    private final Clock clock;
    private final RegistryShards shards;
    private final RegistryGroups groups;

    /// By raft group id.
    private final Map<Integer, ReadBarrier> barriers = new HashMap<>();

    RegistryReadBarrier(
            Clock clock, RegistryGroups groups, RegistryShards shards, ServiceRuntime runtime) {
        this.shards = shards;
        this.clock = clock;
        this.groups = groups;
        groups.all()
                .forEach(
                        group ->
                                barriers.put(
                                        group.id(),
                                        runtime.readBarrier(WithoutQuorum.FAIL, group)));
    }

    /// Waits until a scope is known, and has every change that was acknowledged more than `maxAge`
    /// ago. With zero, the read that follows is linearizable.
    public void await(ReadScope scope, Duration maxAge, Consumer<Result<Result.Empty>> done) {
        Consumer<Boolean> onChecked =
                isCurrent -> done.accept(isCurrent ? Result.DONE : UNCONFIRMED);
        if (!shards.isActive()) {
            // The replica may learn during the wait that the slot has moved.
            Consumer<Boolean> unlessMoved =
                    isCurrent -> {
                        if (isCurrent && shards.isActive()) {
                            await(scope, maxAge, done);
                        } else {
                            onChecked.accept(isCurrent);
                        }
                    };
            if (scope.isWithinService()) {
                await(groupOf(scope.serviceName()), maxAge, unlessMoved);
            } else {
                awaitAll(maxAge, unlessMoved);
            }
        } else if (shards.loader().isCurrent(scope, maxAge)) {
            done.accept(Result.DONE);
        } else {
            shards.loader().load(scope, true, done);
        }
    }

    /// Confirms the services groups, and so that this node is not isolated. A failed shard has no effect on it.
    public void awaitAll(Duration maxAge, Consumer<Boolean> done) {
        List<RaftGroup> all = groups.all();
        AtomicInteger remaining = new AtomicInteger(all.size());
        AtomicBoolean isCurrent = new AtomicBoolean(true);
        for (RaftGroup group : all) {
            await(
                    group,
                    maxAge,
                    confirmed -> {
                        isCurrent.compareAndSet(true, confirmed);
                        if (remaining.decrementAndGet() == 0) {
                            done.accept(isCurrent.get());
                        }
                    });
        }
    }

    private void await(RaftGroup group, Duration maxAge, Consumer<Boolean> done) {
        if (isCurrent(group, maxAge)) {
            done.accept(true);
        } else {
            barrierOf(group)
                    .await(freshness -> done.accept(freshness == ReadBarrier.Freshness.CURRENT));
        }
    }

    /// Returns whether [#await] would succeed immediately for a service or an instance.
    public boolean isCurrent(ReadScope scope, Duration maxAge) {
        return shards.isActive()
                ? shards.loader().isCurrent(scope, maxAge)
                : isCurrent(groupOf(scope.serviceName()), maxAge);
    }

    private boolean isCurrent(RaftGroup group, Duration maxAge) {
        ReadBarrier barrier = barrierOf(group);
        // The only replica cannot fall behind once it has replayed its log. A sole voter can: an
        // observer
        // may apply and acknowledge a write first.
        return group.isReplicated() || shards.hasPeers()
                ? barrier.isConfirmedWithin(maxAge)
                : barrier.hasCaughtUp();
    }

    /// Returns the Unix time of the service's raft group, on which all nodes agree within milliseconds.
    /// It does not follow a step back, since clients ignore a list that seems older than theirs.
    public long timeMs(ServiceName name) {
        return groupOf(name).timeMs() + clock.rewoundMs();
    }

    private RaftGroup groupOf(ServiceName name) {
        return groups.group(groups.groupOf(name.namespace(), name.service()));
    }

    private ReadBarrier barrierOf(RaftGroup group) {
        return Check.present(
                barriers.get(group.id()), "%s is not a group of the registry", group.name());
    }
}
