package io.mainstay.transactions.service;

import io.mainstay.common.Result;
import io.mainstay.common.codec.FieldCodec;
import io.mainstay.kernel.rpc.RpcMethod;
import io.mainstay.kernel.runtime.LeaderCalls;
import io.mainstay.kernel.runtime.ReplicatedService;
import io.mainstay.platform.Clock;
import io.mainstay.transactions.api.GlobalTransactionCoordinator.Stats;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.BiFunction;
import java.util.function.ToLongFunction;

/// The stats of all transactions in the cluster. Samples the local replicas at most once per
/// second, and polls the leaders of the other raft groups. Thread-safe.
final class TransactionStatsCache {
    static final Duration MAX_AGE = Duration.ofSeconds(1);

    static final RpcMethod<Boolean, GroupUsage> USAGE =
            new RpcMethod<>(
                    RpcMethod.Numbers.TRANSACTION_USAGE,
                    RpcMethod.DEFAULT_TIMEOUT_MS,
                    FieldCodec.FLAG,
                    GroupUsage.CODEC);

    private record Sample(
            long atNanos,
            Stats values,
            long openBytes,
            long lockBytes,
            long retainedBytes,
            Map<Integer, GroupUsage> byGroup) {}

    private final Clock clock;
    private final ReplicatedService<?, ?> service;
    private final Map<Integer, TransactionGroup> groups;
    private final BiFunction<Integer, TransactionGroup, GroupUsage> sampler;

    /// The last responses for the raft groups that this node does not serve.
    private final Map<Integer, GroupUsage> remote = new ConcurrentHashMap<>();

    private volatile Sample sample;

    TransactionStatsCache(
            Clock clock,
            ReplicatedService<?, ?> service,
            Map<Integer, TransactionGroup> groups,
            BiFunction<Integer, TransactionGroup, GroupUsage> sampler) {
        this.clock = clock;
        this.service = service;
        this.groups = groups;
        this.sampler = sampler;
        this.sample =
                new Sample(
                        clock.nanoTime() - MAX_AGE.toNanos(),
                        new Stats(0, 0, 0, 0, 0, 0, 0, 0, 0),
                        0,
                        0,
                        0,
                        Map.of());
    }

    /// Responds to the polls of other nodes on `scans`.
    void serve(LeaderCalls leaders, Executor scans) {
        leaders.serve(
                USAGE, (group, _, done) -> scans.execute(() -> done.accept(usageOf(group.id()))));
    }

    private Result<GroupUsage> usageOf(int group) {
        GroupUsage usage = currentSample().byGroup.get(group);
        return usage == null ? LeaderCalls.notLeader(group) : new Result.Applied<>(usage);
    }

    void poll(LeaderCalls leaders) {
        for (int group : service.dataGroups()) {
            if (service.serving(group) != null) {
                remote.remove(group);
                continue;
            }
            leaders.callIdempotent(
                    group,
                    USAGE,
                    true,
                    result -> {
                        if (result instanceof Result.Applied<GroupUsage>(GroupUsage usage)) {
                            remote.put(group, usage);
                        }
                    });
        }
    }

    /// Returns null if this node serves the group, or has had no response yet.
    @Nullable GroupUsage remoteUsage(int group) {
        return remote.get(group);
    }

    Stats values() {
        return currentSample().values;
    }

    /// Returns the approximate heap size of the open transactions, including their payloads.
    long openBytes() {
        return currentSample().openBytes;
    }

    /// Takes a new sample if one is due.
    void refresh() {
        var _ = currentSample();
    }

    /// Like [#openBytes], but never takes a sample.
    long lastOpenBytes() {
        return sample.openBytes;
    }

    /// Returns the estimated heap of the row locks in the last sample.
    long lastLockBytes() {
        return sample.lockBytes;
    }

    /// Returns the estimated heap of the ended transactions in the last sample.
    long lastRetainedBytes() {
        return sample.retainedBytes;
    }

    long discrepancies() {
        return sum(currentSample().byGroup, GroupUsage::discrepancies);
    }

    /// Counts the ended transactions that are not purged yet, without delay for local replicas.
    long retained() {
        long total = 0;
        for (int id : service.dataGroups()) {
            GroupUsage polled = remote.get(id);
            TransactionGroup local = groups.get(id);
            total += polled != null ? polled.retained() : local == null ? 0 : local.retainedCount();
        }
        return total;
    }

    private Sample currentSample() {
        Sample last = sample;
        long now = clock.nanoTime();
        if (now - last.atNanos < MAX_AGE.toNanos()) {
            return last;
        }
        Sample next = nextSample(last, now);
        sample = next;
        return next;
    }

    private Sample nextSample(Sample last, long atNanos) {
        Map<Integer, GroupUsage> byGroup = new HashMap<>(last.byGroup);
        long succeeded = last.values.succeeded();
        long failed = last.values.failed();
        for (int id : service.dataGroups()) {
            TransactionGroup local = service.serving(id) == null ? null : groups.get(id);
            GroupUsage usage = local == null ? remote.get(id) : sampler.apply(id, local);
            if (usage == null) {
                continue;
            }
            GroupUsage before = byGroup.put(id, usage);
            if (before == null) {
                succeeded += usage.succeeded();
                failed += usage.failed();
            } else if (before.source() == usage.source()) {
                succeeded += Math.max(0, usage.succeeded() - before.succeeded());
                failed += Math.max(0, usage.failed() - before.failed());
            }
        }
        long oldest =
                byGroup.values().stream()
                        .mapToLong(GroupUsage::oldestCreatedMs)
                        .min()
                        .orElse(Long.MAX_VALUE);
        return new Sample(
                atNanos,
                new Stats(
                        sum(byGroup, GroupUsage::open),
                        sum(byGroup, GroupUsage::stalled),
                        sum(byGroup, GroupUsage::parked),
                        Math.max(0, clock.wallMs() - oldest),
                        sum(byGroup, GroupUsage::retained),
                        succeeded,
                        failed,
                        sum(groups, each -> each.calls().withResultCount()),
                        sum(groups, each -> each.calls().withoutResultCount())),
                sum(byGroup, GroupUsage::openBytes),
                sum(byGroup, usage -> usage.locks().heapBytes()),
                sum(byGroup, GroupUsage::retainedBytes),
                byGroup);
    }

    private static <T> long sum(Map<Integer, T> byGroup, ToLongFunction<T> value) {
        return byGroup.values().stream().mapToLong(value).sum();
    }
}
