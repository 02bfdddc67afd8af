package io.mainstay.topics.coordinator;

import io.mainstay.common.QualifiedName;
import io.mainstay.common.memory.StoreKind;
import io.mainstay.platform.Platform;
import io.mainstay.platform.TimerService;
import io.mainstay.topics.api.ProducerTransactions;
import io.mainstay.topics.command.ProducerTransactionCommand;
import io.mainstay.topics.state.ProducerTransactionsMachine;
import io.mainstay.topics.view.ProducerTransactionView;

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
/// decided transaction, so a marker may be written twice, and late. Partitions drop such a marker
/// by its transaction number.
///
/// Serves all namespaces, so transactional ids are [qualified][QualifiedName]. A transaction's
/// consumer groups are in the namespace of its id.
public final class TransactionCoordinator implements ProducerTransactions, AutoCloseable {

    /// The topic whose partitions map transactional ids to raft groups.
    public static final String TOPIC = "__transaction_state";

    private static final Duration TICK = Duration.ofSeconds(1);

    private final Platform platform;
    private final TransactionStateStore store;
    private final ConsumerGroupCoordinators groupCoordinators;
    private final MarkerWriter markers;
    private final TimerService.Task ticker;

    /// The transactional ids whose markers are being written.
    private final Map<String, CompletableFuture<Boolean>> completing = new ConcurrentHashMap<>();

    /// Writes the marker of a transaction to a partition of a topic.
    public interface MarkerWriter {
        /// @param transaction the transaction's [number][ProducerTransactionView#number], or 0
        /// @return whether the partition has stored the marker, or has been deleted
        CompletableFuture<Boolean> write(
                long partition, long transaction, boolean commit, ByteBuffer marker);
    }

    /// Starts the coordinator. The raft groups must be running.
    public TransactionCoordinator(
            Platform platform,
            TimerService timers,
            TransactionStateStore store,
            ConsumerGroupCoordinators groupCoordinators,
            MarkerWriter markers) {
        this.platform = platform;
        this.store = store;
        this.groupCoordinators = groupCoordinators;
        this.markers = markers;
        this.ticker = timers.every(TICK, this::tick);
    }

    @Override
    public CompletableFuture<Boolean> ensureTopic() {
        return store.coordinatorPartitions().ensureTopic();
    }

    @Override
    public int coordinator(String name) {
        return store.coordinatorPartitions()
                .leaderOf(store.coordinatorPartitions().partitionOf(name));
    }

    private static CompletableFuture<Outcome> notCoordinator() {
        return CompletableFuture.completedFuture(new Rejected(Reason.NOT_COORDINATOR));
    }

    private ConsumerGroupCoordinator groupCoordinatorOf(String name) {
        return groupCoordinators.in(QualifiedName.namespaceOf(name));
    }

    private long randomProducerId() {
        return platform.random().nextLong() >>> 2;
    }

    @Override
    public CompletableFuture<Outcome> initProducer(String name, int timeoutMs, Producer expected) {
        if (!store.isCoordinator(name)) {
            return notCoordinator();
        }
        String excess =
                store.local(name) == null
                        ? platform.memory()
                                .store(StoreKind.PRODUCERS)
                                .excessWith(ProducerTransactionsMachine.sizeOf(name))
                        : null;
        if (excess != null) {
            // Idle ids expire only when their raft group applies a command. This one does nothing
            // else.
            return store.propose(new ProducerTransactionCommand.Expire(name, randomProducerId()))
                    .thenApply(_ -> new Rejected(Reason.TOO_MANY_IDS));
        }
        return store.propose(
                        new ProducerTransactionCommand.Initialize(
                                name, timeoutMs, expected, randomProducerId()))
                .thenApply(
                        outcome -> {
                            // Aborts the previous instance's transaction now instead of at the next
                            // tick.
                            var unused = finish(name);
                            return outcome;
                        });
    }

    @Override
    public CompletableFuture<Outcome> addPartitions(
            String name,
            Producer producer,
            Collection<Long> partitions,
            Collection<String> groups) {
        List<Integer> groupPartitions =
                groups.stream().map(groupCoordinatorOf(name)::partitionOf).distinct().toList();
        return store.isCoordinator(name)
                ? store.propose(
                        new ProducerTransactionCommand.Enlist(
                                name, producer, List.copyOf(partitions), groupPartitions))
                : notCoordinator();
    }

    @Override
    public CompletableFuture<Outcome> endTransaction(
            String name, Producer producer, boolean commit, boolean bumpsEpoch) {
        if (!store.isCoordinator(name)) {
            return notCoordinator();
        }
        return store.propose(
                        new ProducerTransactionCommand.Decide(
                                name, producer, commit, bumpsEpoch, randomProducerId()))
                .thenCompose(
                        outcome ->
                                outcome instanceof Done
                                        ? finish(name)
                                                .thenApply(
                                                        done ->
                                                                done
                                                                        ? outcome
                                                                        : new Rejected(Reason.BUSY))
                                        : CompletableFuture.completedFuture(outcome));
    }

    /// Writes the markers of a decided transaction, and completes it.
    ///
    /// @return whether all markers are stored
    private CompletableFuture<Boolean> finish(String name) {
        ProducerTransactionView state = store.local(name);
        if (state == null || !state.state().isEnding()) {
            // Without a state, the replica may have left this node since the decision.
            return CompletableFuture.completedFuture(state != null);
        }
        if (!store.isCoordinator(name)) {
            return CompletableFuture.completedFuture(false);
        }
        CompletableFuture<Boolean> completion = new CompletableFuture<>();
        CompletableFuture<Boolean> pending = completing.putIfAbsent(name, completion);
        if (pending != null) {
            // The pending completion may belong to the previous transaction.
            return pending.thenCompose(done -> done ? finish(name) : pending);
        }
        ProducerTransactionCommand complete =
                state.number() == 0
                        ? new ProducerTransactionCommand.Ended(name, state.producer())
                        : new ProducerTransactionCommand.Complete(name, state.number());
        var unused =
                writeMarkers(state)
                        .thenCompose(
                                stored ->
                                        stored
                                                ? store.propose(complete)
                                                        .thenApply(Done.class::isInstance)
                                                : CompletableFuture.completedFuture(false))
                        .whenComplete(
                                (done, failed) -> {
                                    completing.remove(name);
                                    completion.complete(failed == null && done);
                                });
        return completion;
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

    private CompletableFuture<Boolean> writeMarkers(ProducerTransactionView state) {
        ByteBuffer marker = marker(platform.clock().wallMs(), state.producer(), state.isCommit());
        List<CompletableFuture<Boolean>> stored = new ArrayList<>();
        for (long partition : state.partitions()) {
            stored.add(markers.write(partition, state.number(), state.isCommit(), marker));
        }
        for (int group : state.groups()) {
            stored.add(
                    groupCoordinatorOf(state.name())
                            .endTransaction(group, state.producer(), state.isCommit()));
        }
        return TransactionStateStore.allTrue(stored);
    }

    @Override
    public List<TransactionDescription> list() {
        return store.ledReplicas().stream()
                .flatMap(replica -> replica.machine().producers().stream())
                .map(TransactionCoordinator::describe)
                .toList();
    }

    @Override
    public boolean isCoordinator(String name) {
        return store.isCoordinator(name);
    }

    @Override
    public @Nullable TransactionDescription find(String name) {
        ProducerTransactionView view = store.local(name);
        return view == null ? null : describe(view);
    }

    private static TransactionDescription describe(ProducerTransactionView view) {
        return new TransactionDescription(
                view.name(),
                view.producer(),
                view.timeoutMs(),
                view.state(),
                view.sinceMs(),
                view.partitions(),
                view.groups(),
                view.endReason(),
                view.isCommit());
    }

    /// Aborts transactions that have timed out, and resumes those that are decided.
    private void tick() {
        for (var replica : store.ledReplicas()) {
            long state = replica.group().timeMs();
            for (ProducerTransactionView view : replica.machine().producers()) {
                if (view.state() == State.OPEN && state - view.sinceMs() > view.timeoutMs()) {
                    ProducerTransactionCommand abort =
                            new ProducerTransactionCommand.Expire(view.name(), randomProducerId());
                    var unused = store.propose(abort).thenCompose(outcome -> finish(view.name()));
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
