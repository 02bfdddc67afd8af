package io.mainstay.registry.shard;

import io.mainstay.common.Result;
import io.mainstay.common.codec.Encoded;
import io.mainstay.common.codec.FieldCodec;
import io.mainstay.kernel.cluster.SlotMap;
import io.mainstay.kernel.group.MachineId;
import io.mainstay.kernel.placement.DataGroup;
import io.mainstay.kernel.runtime.EncodedCommand;
import io.mainstay.kernel.runtime.LeaderContext;
import io.mainstay.kernel.runtime.Query;
import io.mainstay.kernel.runtime.Replica;
import io.mainstay.kernel.runtime.ReplicatedService;
import io.mainstay.registry.command.MovedItem;
import io.mainstay.registry.command.RegistryCommand;
import io.mainstay.registry.command.ShardMapCommand;
import io.mainstay.registry.command.ShardMapCommand.SlotMove;
import io.mainstay.registry.shard.SlotPlanner.SlotReport;
import io.mainstay.registry.state.RegistryMachine;
import io.mainstay.registry.state.ShardMap;
import io.mainstay.registry.state.ShardMapMachine;
import io.mainstay.registry.state.SlotOwnership;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Moves slots between raft groups, during one term as the leader of `meta`. Thread-safe.
///
/// ```
/// Begin → FreezeSlots at the source → ImportSlots at the target → Decide
///       → SettleSlots at the source → SettleSlots at the target → End
/// ```
/// Every step may be repeated, also by a deposed leader. The source gives a slot up before the target
/// accepts writes, so a linearizable read of either is current.
final class SlotMover implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(SlotMover.class);
    private static final long CHECK_NANOS = Duration.ofSeconds(10).toNanos();

    /// A lost slot continues at the time in microseconds, which is above every earlier revision.
    private static final long REVISIONS_PER_MS = 1_000;

    @Encoded
    record ExportRequest(long move, int from) {}

    /// @param items see [SlotStore#export]
    @Encoded
    record ExportPage(@Nullable List<MovedItem> items) {}

    static final Query<RegistryMachine, Boolean, SlotReport> REPORT =
            new Query<>(
                    MachineId.REGISTRY,
                    1,
                    FieldCodec.FLAG,
                    FieldCodec.of(SlotReport.class),
                    (machine, _) ->
                            new SlotReport(
                                    machine.slots().ownership(),
                                    machine.slots().heapBytesBySlot()));
    static final Query<RegistryMachine, ExportRequest, ExportPage> EXPORT =
            new Query<>(
                    MachineId.REGISTRY,
                    2,
                    FieldCodec.of(ExportRequest.class),
                    FieldCodec.of(ExportPage.class),
                    (machine, request) ->
                            new ExportPage(machine.slots().export(request.move, request.from)));

    private final ShardContext context;
    private final Replica<ShardMapMachine, Boolean> meta;
    private final ReplicatedService<RegistryMachine, Result<Long>> replicas;
    private final AtomicBoolean isBusy = new AtomicBoolean();
    private volatile boolean isClosed;

    /// The groups when there was last nothing to do.
    private volatile List<Integer> checkedGroups = List.of();

    private volatile long checkedAt;

    SlotMover(
            ShardContext context,
            LeaderContext<ShardMapMachine, Boolean> leader,
            ReplicatedService<RegistryMachine, Result<Long>> replicas) {
        this.context = context;
        this.meta = leader.replica();
        this.replicas = replicas;
        leader.every(Duration.ofMillis(500), this::run);
    }

    private void run() {
        if (isClosed || isBusy.getAndSet(true)) {
            return;
        }
        var _ =
                CompletableFuture.completedFuture(meta.machine().view())
                        .thenCompose(this::step)
                        .whenComplete(
                                (hasProgressed, failure) -> {
                                    isBusy.set(false);
                                    if (failure != null) {
                                        LOG.debug(
                                                "Retrying a step of a registry slot move", failure);
                                    } else if (hasProgressed) {
                                        run();
                                    }
                                });
    }

    private CompletableFuture<Boolean> step(ShardMap map) {
        boolean isPoolComplete = context.pool().grow();
        SlotMove move = map.move();
        if (move == null) {
            return plan(map, isPoolComplete);
        }
        if (!(map.isCommitted() instanceof Boolean isCommitted)) {
            // Cancelling after any failure keeps a dead target from blocking the source's writes.
            return copy(move)
                    .handle((_, failure) -> failure == null)
                    .thenCompose(
                            isCopied -> record(new ShardMapCommand.Decide(move.id(), isCopied)));
        }
        return (isCommitted ? isAtTarget(move) : CompletableFuture.completedFuture(false))
                .thenCompose(isAtTarget -> settle(move.source(), move.id(), !isAtTarget))
                .thenCompose(_ -> settle(isCommitted ? move.target() : null, move.id(), true))
                .thenCompose(_ -> record(new ShardMapCommand.End(move.id())))
                .thenApply(_ -> isCommitted);
    }

    /// False if the target was lost or recovered from an old replica. The source then has the only copy.
    private CompletableFuture<Boolean> isAtTarget(SlotMove move) {
        return groups().contains(move.target())
                ? replicas.read(move.target(), REPORT, true)
                        .thenApply(
                                report ->
                                        move.slots().stream()
                                                .allMatch(report.ownership()::isReadable))
                : CompletableFuture.completedFuture(false);
    }

    private List<Integer> shards() {
        return context.pool().shards().stream().map(DataGroup::id).toList();
    }

    private List<Integer> groups() {
        return Stream.concat(
                        IntStream.range(0, SlotMap.SLOTS)
                                .mapToObj(context.homes().get()::groupOfSlot),
                        shards().stream())
                .distinct()
                .toList();
    }

    private CompletableFuture<Boolean> plan(ShardMap map, boolean mayBalance) {
        List<Integer> shards = shards();
        if (shards.isEmpty()
                || (checkedGroups.equals(groups())
                        && context.nanoTime() - checkedAt < CHECK_NANOS)) {
            return CompletableFuture.completedFuture(false);
        }
        List<Integer> groups = groups();
        SortedMap<Integer, SlotReport> reports = new ConcurrentSkipListMap<>();
        return CompletableFuture.allOf(
                        groups.stream()
                                .map(
                                        group ->
                                                replicas.read(group, REPORT, true)
                                                        .thenAccept(
                                                                report ->
                                                                        reports.put(group, report)))
                                .toArray(CompletableFuture[]::new))
                .thenCompose(_ -> readMap())
                .thenCompose(
                        current -> {
                            if (!current.equals(map) || !shards.equals(shards())) {
                                return CompletableFuture.completedFuture(false);
                            }
                            for (var each : reports.entrySet()) {
                                if (each.getValue().ownership().phase()
                                        != SlotOwnership.Phase.IDLE) {
                                    return settleLeftover(
                                            map, each.getKey(), each.getValue().ownership());
                                }
                            }
                            SlotPlanner planner =
                                    new SlotPlanner(map, context.homes().get(), shards, reports);
                            Optional<ShardMapCommand> next =
                                    planner.repair()
                                            .or(
                                                    () ->
                                                            mayBalance
                                                                    ? planner.balance()
                                                                    : Optional.empty());
                            checkedGroups = next.isEmpty() && mayBalance ? groups : List.of();
                            checkedAt = context.nanoTime();
                            return next.map(this::record)
                                    .orElse(CompletableFuture.completedFuture(false));
                        });
    }

    /// Ends a group's part in a move that `meta` does not have any more.
    private CompletableFuture<Boolean> settleLeftover(
            ShardMap map, int group, SlotOwnership ownership) {
        return settle(
                group,
                ownership.move(),
                ownership.phase() == SlotOwnership.Phase.EXPORTING
                        || ownership.move() > map.lastMove()
                        || ownership.moving().stream()
                                .anyMatch(
                                        slot -> map.ownerOf(slot, context.homes().get()) == group));
    }

    private CompletableFuture<Long> copy(SlotMove move) {
        if (!(move.source() instanceof Integer source)) {
            LOG.warn(
                    "No raft group has the registry slots {}. They restart empty; running clients register again",
                    move.slots());
            return write(
                    move.target(),
                    new RegistryCommand.ImportSlots(
                            move.id(),
                            move.slots(),
                            context.meta().timeMs() * REVISIONS_PER_MS,
                            List.of()));
        }
        return write(source, new RegistryCommand.FreezeSlots(move.id(), move.slots()))
                .thenCompose(revision -> copyFrom(0, move, source, revision));
    }

    private CompletableFuture<Long> copyFrom(int index, SlotMove move, int source, long revision) {
        return replicas.read(source, EXPORT, new ExportRequest(move.id(), index))
                .thenCompose(
                        page -> {
                            List<MovedItem> items = page.items;
                            if (items == null || isClosed) {
                                return CompletableFuture.failedFuture(
                                        new IOException("The slot move has ended"));
                            }
                            CompletableFuture<Long> imported =
                                    write(
                                            move.target(),
                                            new RegistryCommand.ImportSlots(
                                                    move.id(), move.slots(), revision, items));
                            return items.isEmpty()
                                    ? imported
                                    : imported.thenCompose(
                                            _ ->
                                                    copyFrom(
                                                            index + items.size(),
                                                            move,
                                                            source,
                                                            revision));
                        });
    }

    /// Does nothing for a group that is lost.
    private CompletableFuture<Boolean> settle(
            @Nullable Integer group, long move, boolean keepsSlots) {
        return group == null || !groups().contains(group)
                ? CompletableFuture.completedFuture(true)
                : write(group, new RegistryCommand.SettleSlots(move, keepsSlots))
                        .thenApply(_ -> true);
    }

    private CompletableFuture<Long> write(int group, RegistryCommand command) {
        CompletableFuture<Long> result = new CompletableFuture<>();
        replicas.write(
                group,
                EncodedCommand.of(
                        RegistryCommand.CODEC,
                        command,
                        command instanceof RegistryCommand.SettleSlots),
                reply -> Result.flatten(reply).complete(result));
        return result;
    }

    private CompletableFuture<Boolean> record(ShardMapCommand command) {
        CompletableFuture<Boolean> result = new CompletableFuture<>();
        meta.writeAsLeader(
                EncodedCommand.of(
                        ShardMapCommand.CODEC,
                        command,
                        !(command instanceof ShardMapCommand.Begin)),
                reply -> reply.complete(result));
        return result;
    }

    private CompletableFuture<ShardMap> readMap() {
        CompletableFuture<ShardMap> result = new CompletableFuture<>();
        meta.read(ShardMapMachine::view, reply -> reply.complete(result));
        return result;
    }

    @Override
    public void close() {
        isClosed = true;
    }
}
