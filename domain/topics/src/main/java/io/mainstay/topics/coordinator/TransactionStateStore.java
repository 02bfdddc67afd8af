package io.mainstay.topics.coordinator;

import io.mainstay.kernel.group.FormatLevel;
import io.mainstay.kernel.group.RaftGroup;
import io.mainstay.kernel.runtime.EncodedCommand;
import io.mainstay.kernel.runtime.Replica;
import io.mainstay.kernel.runtime.ReplicatedService;
import io.mainstay.kernel.runtime.Result;
import io.mainstay.topics.api.ProducerTransactions.Done;
import io.mainstay.topics.api.ProducerTransactions.Outcome;
import io.mainstay.topics.api.ProducerTransactions.Producer;
import io.mainstay.topics.api.ProducerTransactions.Reason;
import io.mainstay.topics.api.ProducerTransactions.Rejected;
import io.mainstay.topics.api.ProducerTransactions.State;
import io.mainstay.topics.api.TopicStore;
import io.mainstay.topics.api.TransactionalWrite;
import io.mainstay.topics.command.ProducerTransactionCommand;
import io.mainstay.topics.state.ProducerTransactionsMachine;
import io.mainstay.topics.view.ProducerTransactionView;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.IntSupplier;

/// Reads and changes the replicated state of producer transactions, whichever node leads its raft
/// group. Used by the transaction coordinator, the group coordinator and partition leaders.
/// Thread-safe.
public final class TransactionStateStore {

    private static final int PARTITIONS = ConsumerGroupCoordinator.PARTITIONS;
    private static final Outcome UNAVAILABLE = new Rejected(Reason.UNAVAILABLE);

    private final TopicStore topicStore;
    private final CoordinatorPartitions coordinatorPartitions;
    private final IntSupplier formatLevel;
    private final ReplicatedService<ProducerTransactionsMachine, Outcome> service;

    /// @param formatLevel the cluster's [FormatLevel]
    public TransactionStateStore(
            ReplicatedService<ProducerTransactionsMachine, Outcome> service,
            TopicStore topicStore,
            IntSupplier formatLevel) {
        this.topicStore = topicStore;
        this.coordinatorPartitions =
                new CoordinatorPartitions(topicStore, TransactionCoordinator.TOPIC, PARTITIONS);
        this.formatLevel = formatLevel;
        this.service = service;
    }

    CoordinatorPartitions coordinatorPartitions() {
        return coordinatorPartitions;
    }

    /// Whether all nodes support numbered transactions, and therefore version 2 of the transaction
    /// protocol.
    public boolean supportsNumberedTransactions() {
        return formatLevel.getAsInt() >= FormatLevel.V0_3;
    }

    private @Nullable Replica<ProducerTransactionsMachine, Outcome> replicaOf(String name) {
        return service.local(
                coordinatorPartitions.raftGroupOf(
                        topicStore.topics(), coordinatorPartitions.partitionOf(name)));
    }

    /// Whether this node is the coordinator of a transactional id.
    boolean isCoordinator(String name) {
        var replica = replicaOf(name);
        return replica != null && replica.isLeader();
    }

    List<Replica<ProducerTransactionsMachine, Outcome>> ledReplicas() {
        return service.locals().stream().filter(Replica::isLeader).toList();
    }

    /// The state of a transactional id in the local replica, which may lag.
    public @Nullable ProducerTransactionView local(String name) {
        var replica = replicaOf(name);
        return replica == null ? null : replica.machine().producer(name);
    }

    /// Looks up the local state by producer id.
    @Nullable ProducerTransactionView local(long producerId) {
        for (var replica : service.locals()) {
            ProducerTransactionView view = replica.machine().producer(producerId);
            if (view != null) {
                return view;
            }
        }
        return null;
    }

    /// Whether a producer's transaction includes a partition and is not complete.
    public boolean hasOpenTransaction(long producerId, long partition) {
        ProducerTransactionView state = local(producerId);
        return state != null && state.partitions().contains(partition);
    }

    /// Proposes a command of the transaction coordinator. It is never forwarded to a later leader,
    /// where it could take effect after the producer's retry, in the next transaction.
    CompletableFuture<Outcome> propose(ProducerTransactionCommand command) {
        return write(command, true);
    }

    /// Completes when the command is applied on this node.
    private CompletableFuture<Outcome> write(ProducerTransactionCommand command, boolean asLeader) {
        var replica = replicaOf(command.name());
        if (replica == null) {
            return CompletableFuture.completedFuture(UNAVAILABLE);
        }
        EncodedCommand encoded =
                new EncodedCommand(
                        command.level(),
                        ProducerTransactionCommand.encode(command),
                        command.endsTransaction());
        CompletableFuture<Outcome> reply = new CompletableFuture<>();
        Consumer<Result<Outcome>> done = result -> reply.complete(result.orElse(UNAVAILABLE));
        if (asLeader) {
            replica.writeAsLeader(encoded, done);
        } else {
            replica.write(encoded, done);
        }
        return reply;
    }

    /// Builds the command that adds partitions to a producer's transaction, and opens it if
    /// necessary.
    ProducerTransactionCommand addPartitionsCommand(
            String name, Producer producer, List<Long> partitions, List<Integer> groups) {
        return supportsNumberedTransactions()
                ? new ProducerTransactionCommand.Enlist(name, producer, partitions, groups)
                : new ProducerTransactionCommand.Add(name, producer, partitions, groups);
    }

    /// Checks that a write belongs to the producer's open transaction at some moment after this
    /// call. In version 2 of the protocol the write itself adds its partitions.
    ///
    /// @param groups partitions of `__consumer_offsets`
    /// @return [Done] once the [local replica][#local] shows that moment
    public CompletableFuture<Outcome> verify(
            TransactionalWrite write,
            Producer producer,
            List<Long> partitions,
            List<Integer> groups) {
        String name = write.transactionalId();
        if (write.addsPartition()) {
            // Forwarding is safe: the epoch is valid for this transaction only.
            return write(addPartitionsCommand(name, producer, partitions, groups), false);
        }
        var replica = replicaOf(name);
        if (replica == null) {
            return CompletableFuture.completedFuture(UNAVAILABLE);
        }
        return awaitCaughtUp(replica.group())
                .thenApply(
                        current ->
                                current
                                        ? check(local(name), producer, partitions, groups)
                                        : UNAVAILABLE);
    }

    /// Checks a write against a snapshot of its transaction's state.
    public static Outcome check(
            @Nullable ProducerTransactionView state,
            Producer producer,
            List<Long> partitions,
            List<Integer> groups) {
        if (state == null || !state.producer().equals(producer)) {
            return new Rejected(ProducerTransactionView.rejection(state, producer));
        }
        if (state.state().isEnding()) {
            return new Rejected(Reason.BUSY);
        }
        boolean included =
                state.state() == State.OPEN
                        && state.partitions().containsAll(partitions)
                        && state.groups().containsAll(groups);
        return included ? new Done(producer) : new Rejected(Reason.WRONG_STATE);
    }

    /// Waits until the local replica has applied everything committed for a producer before this
    /// call.
    ///
    /// @return false if that cannot be confirmed now
    public CompletableFuture<Boolean> awaitCaughtUp(long producerId) {
        List<CompletableFuture<Boolean>> reads = new ArrayList<>();
        for (var replica : service.locals()) {
            if (replica.machine().producer(producerId) != null) {
                return awaitCaughtUp(replica.group());
            }
        }
        if (!service.hostsAllDataGroups()) {
            // The producer may be known only to a raft group on other nodes.
            return CompletableFuture.completedFuture(false);
        }
        service.locals().forEach(replica -> reads.add(awaitCaughtUp(replica.group())));
        return allTrue(reads);
    }

    /// A linearizable read barrier: true once the local replica is current, false if it failed.
    static CompletableFuture<Boolean> awaitCaughtUp(RaftGroup group) {
        CompletableFuture<Boolean> current = new CompletableFuture<>();
        group.awaitReadable(() -> current.complete(true), failed -> current.complete(false));
        return current;
    }

    static CompletableFuture<Boolean> allTrue(List<CompletableFuture<Boolean>> results) {
        return CompletableFuture.allOf(results.toArray(CompletableFuture[]::new))
                .thenApply(done -> results.stream().allMatch(CompletableFuture::join));
    }
}
