package io.mainstay.log.coordinator;

import io.mainstay.log.api.ProducerTransactions;
import io.mainstay.log.command.TransactionCommand;
import io.mainstay.log.coordinator.TransactionLog.Replica;
import io.mainstay.log.view.TransactionView;
import io.mainstay.platform.Platform;
import io.mainstay.platform.Threads;

import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.EndTransactionMarker;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/// Coordinates the transactions whose raft groups this node leads.
///
/// The outcome of a transaction is decided by a command. The coordinator then writes a marker to
/// each partition, and retries until all are stored. After a failover the new leader resumes each
/// decided transaction, so a marker may be written twice, and late. Partitions drop such a marker by
/// its transaction number.
public final class TransactionCoordinator implements ProducerTransactions, AutoCloseable {

    /// The topic whose partitions map transactional ids to raft groups.
    public static final String TOPIC = "__transaction_state";

    private static final Duration TICK = Duration.ofSeconds(1);

    private final Platform platform;
    private final TransactionLog log;
    private final ConsumerGroups consumers;
    private final Markers markers;
    private final Threads.Handle ticker;

    /// Transactional ids whose markers are being written.
    private final Map<String, CompletableFuture<Boolean>> ending = new ConcurrentHashMap<>();

    /// Writes the marker of a transaction to a partition of a topic.
    public interface Markers {
        /// @param transaction its [number][TransactionView#number], or 0
        /// @return whether the partition has stored it, or is deleted
        CompletableFuture<Boolean> end(
                long partition, long transaction, boolean commit, ByteBuffer marker);
    }

    /// Starts to serve. The raft groups are running.
    public TransactionCoordinator(
            Platform platform, TransactionLog log, ConsumerGroups consumers, Markers markers) {
        this.platform = platform;
        this.log = log;
        this.consumers = consumers;
        this.markers = markers;
        this.ticker = platform.threads().every("mainstay-transactions", TICK, this::tick);
    }

    @Override
    public CompletableFuture<Boolean> ready() {
        return log.places().ready();
    }

    @Override
    public int coordinator(String name) {
        return log.places().leaderOf(log.places().partitionOf(name));
    }

    @Override
    public boolean supportsEpochBump() {
        return log.isNumbered();
    }

    private static CompletableFuture<Outcome> notCoordinator() {
        return CompletableFuture.completedFuture(new Refused(Reason.NOT_COORDINATOR));
    }

    private long freshId() {
        return platform.random().nextLong() >>> 2;
    }

    @Override
    public CompletableFuture<Outcome> begin(String name, int timeoutMs, Producer known) {
        if (!log.isLed(name)) {
            return notCoordinator();
        }
        return log.propose(
                        log.isNumbered()
                                ? new TransactionCommand.Initialize(
                                        name, timeoutMs, known, freshId())
                                : new TransactionCommand.Begin(name, timeoutMs, known, freshId()))
                .thenApply(
                        outcome -> {
                            // The predecessor's transaction need not wait for the next tick.
                            var unused = finish(name);
                            return outcome;
                        });
    }

    @Override
    public CompletableFuture<Outcome> add(
            String name,
            Producer producer,
            Collection<Long> partitions,
            Collection<String> groups) {
        List<Integer> ofGroups = groups.stream().map(consumers::partitionOf).distinct().toList();
        return log.isLed(name)
                ? log.propose(log.addition(name, producer, List.copyOf(partitions), ofGroups))
                : notCoordinator();
    }

    @Override
    public CompletableFuture<Outcome> end(
            String name, Producer producer, boolean commit, boolean bumpsEpoch) {
        if (!log.isLed(name)) {
            return notCoordinator();
        }
        return log.propose(
                        log.isNumbered() || bumpsEpoch
                                ? new TransactionCommand.Decide(
                                        name, producer, commit, bumpsEpoch, freshId())
                                : new TransactionCommand.End(name, producer, commit, false))
                .thenCompose(
                        outcome ->
                                outcome instanceof Done
                                        ? finish(name)
                                                .thenApply(
                                                        done ->
                                                                done
                                                                        ? outcome
                                                                        : new Refused(Reason.BUSY))
                                        : CompletableFuture.completedFuture(outcome));
    }

    /// Writes the markers of a decided transaction, and completes it.
    ///
    /// @return whether no marker is missing now
    private CompletableFuture<Boolean> finish(String name) {
        TransactionView now = log.local(name);
        if (now == null || !now.state().isEnding()) {
            return CompletableFuture.completedFuture(true);
        }
        if (!log.isLed(name)) {
            return CompletableFuture.completedFuture(false);
        }
        CompletableFuture<Boolean> mine = new CompletableFuture<>();
        CompletableFuture<Boolean> other = ending.putIfAbsent(name, mine);
        if (other != null) {
            // It may belong to the transaction before this one.
            return other.thenCompose(done -> done ? finish(name) : other);
        }
        TransactionCommand complete =
                now.number() == 0
                        ? new TransactionCommand.Ended(name, now.producer())
                        : new TransactionCommand.Complete(name, now.number());
        var unused =
                writeMarkers(now)
                        .thenCompose(
                                stored ->
                                        stored
                                                ? log.propose(complete)
                                                        .thenApply(Done.class::isInstance)
                                                : CompletableFuture.completedFuture(false))
                        .whenComplete(
                                (done, failed) -> {
                                    ending.remove(name);
                                    mine.complete(failed == null && done);
                                });
        return mine;
    }

    /// The control batch that ends a producer's transaction in a partition.
    public static ByteBuffer marker(long nowMs, Producer producer, boolean commit) {
        return MemoryRecords.withEndTransactionMarker(
                        nowMs,
                        producer.id(),
                        producer.epoch(),
                        new EndTransactionMarker(
                                commit ? ControlRecordType.COMMIT : ControlRecordType.ABORT, 0))
                .buffer();
    }

    private CompletableFuture<Boolean> writeMarkers(TransactionView now) {
        ByteBuffer marker = marker(platform.clock().wallMs(), now.producer(), now.isCommit());
        List<CompletableFuture<Boolean>> stored = new ArrayList<>();
        for (long partition : now.partitions()) {
            stored.add(markers.end(partition, now.number(), now.isCommit(), marker));
        }
        for (int group : now.groups()) {
            stored.add(consumers.endTransaction(group, now.producer(), now.isCommit()));
        }
        return TransactionLog.all(stored);
    }

    @Override
    public List<Named> all() {
        return log.led().stream()
                .flatMap(replica -> replica.machine.producers().stream())
                .map(TransactionCoordinator::named)
                .toList();
    }

    @Override
    public boolean isCoordinator(String name) {
        return log.isLed(name);
    }

    @Override
    public @Nullable Named find(String name) {
        TransactionView view = log.local(name);
        return view == null ? null : named(view);
    }

    private static Named named(TransactionView view) {
        return new Named(
                view.name(),
                view.producer(),
                view.timeoutMs(),
                view.state(),
                view.sinceMs(),
                view.partitions(),
                view.groups(),
                view.ending(),
                view.isCommit());
    }

    /// Aborts transactions that have timed out, and resumes those that are decided.
    private void tick() {
        for (Replica replica : log.led()) {
            long now = replica.group.timeMs();
            for (TransactionView view : replica.machine.producers()) {
                if (view.state() == State.OPEN && now - view.sinceMs() > view.timeoutMs()) {
                    TransactionCommand abort =
                            log.isNumbered()
                                    ? new TransactionCommand.Expire(view.name(), freshId())
                                    : new TransactionCommand.End(
                                            view.name(), view.producer(), false, true);
                    var unused = log.propose(abort).thenCompose(outcome -> finish(view.name()));
                } else if (view.state().isEnding()) {
                    var unused = finish(view.name());
                }
            }
        }
    }

    @Override
    public void close() {
        ticker.close();
    }
}
