package io.mainstay.topics.coordinator;

import io.mainstay.kernel.group.CommandBatcher;
import io.mainstay.kernel.group.CommandBatcher.FailureReplyFactory;
import io.mainstay.kernel.group.FormatLevel;
import io.mainstay.kernel.group.MachineId;
import io.mainstay.kernel.group.RaftGroup;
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

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.function.IntSupplier;

/// Reads and changes the replicated state of producer transactions, whichever node leads its raft
/// group. Used by the transaction coordinator, the group coordinator and partition leaders.
/// Thread-safe.
public final class TransactionStateStore {

    private static final int PARTITIONS = ConsumerGroupCoordinator.PARTITIONS;
    private static final long MAX_PENDING_BYTES = 8L << 20;
    private static final Outcome UNAVAILABLE = new Rejected(Reason.UNAVAILABLE);

    private final TopicStore topicStore;
    private final CoordinatorPartitions coordinatorPartitions;
    private final IntSupplier formatLevel;
    private final Map<Integer, Replica> replicas = new TreeMap<>();

    /// This node's replica of a raft group.
    static final class Replica implements RaftGroup.LeadershipListener {
        final RaftGroup group;
        final ProducerTransactionsMachine machine;
        private final CommandBatcher<Outcome> commands;
        private volatile boolean isLeader;

        Replica(RaftGroup group, ProducerTransactionsMachine machine) {
            this.group = group;
            this.machine = machine;
            this.commands =
                    new CommandBatcher<>(
                            group, MachineId.PRODUCERS, MAX_PENDING_BYTES, new FailureMapper());
        }

        @Override
        public void onLeadershipGained(int term) {
            isLeader = true;
        }

        @Override
        public void onLeadershipLost(int term) {
            isLeader = false;
        }
    }

    private static final class FailureMapper implements FailureReplyFactory<Outcome> {
        @Override
        public Outcome rejected(io.mainstay.kernel.group.ProposalOutcome.Rejected rejected) {
            return UNAVAILABLE;
        }

        @Override
        public Outcome unknown(String message) {
            return UNAVAILABLE;
        }
    }

    /// @param groups the data groups with a replica on this node
    /// @param formatLevel the cluster's [FormatLevel]
    public TransactionStateStore(
            List<RaftGroup> groups,
            TopicStore topicStore,
            IntFunction<ProducerTransactionsMachine> machines,
            IntSupplier formatLevel) {
        this.topicStore = topicStore;
        this.coordinatorPartitions =
                new CoordinatorPartitions(topicStore, TransactionCoordinator.TOPIC, PARTITIONS);
        this.formatLevel = formatLevel;
        for (RaftGroup group : groups) {
            Replica replica = new Replica(group, machines.apply(group.id()));
            replicas.put(group.id(), replica);
            group.addListener(replica);
        }
    }

    CoordinatorPartitions coordinatorPartitions() {
        return coordinatorPartitions;
    }

    /// Whether all nodes support numbered transactions, and therefore version 2 of the transaction
    /// protocol.
    public boolean supportsNumberedTransactions() {
        return formatLevel.getAsInt() >= FormatLevel.V0_3;
    }

    private @Nullable Replica replicaOf(String name) {
        return replicas.get(
                coordinatorPartitions.raftGroupOf(
                        topicStore.topics(), coordinatorPartitions.partitionOf(name)));
    }

    /// Whether this node is the coordinator of a transactional id.
    boolean isCoordinator(String name) {
        Replica replica = replicaOf(name);
        return replica != null && replica.isLeader;
    }

    List<Replica> ledReplicas() {
        return replicas.values().stream().filter(replica -> replica.isLeader).toList();
    }

    /// The state of a transactional id in the local replica, which may lag.
    public @Nullable ProducerTransactionView local(String name) {
        Replica replica = replicaOf(name);
        return replica == null ? null : replica.machine.producer(name);
    }

    /// Looks up the local state by producer id.
    @Nullable ProducerTransactionView local(long producerId) {
        for (Replica replica : replicas.values()) {
            ProducerTransactionView view = replica.machine.producer(producerId);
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
        return write(
                command,
                (commands, reply) -> {
                    ByteBuffer bytes = ProducerTransactionCommand.encode(command);
                    if (command.endsTransaction()) {
                        commands.proposeFreeing(command.level(), bytes, reply);
                    } else {
                        commands.propose(command.level(), bytes, reply);
                    }
                });
    }

    /// Completes when the command is applied on this node.
    private CompletableFuture<Outcome> write(
            ProducerTransactionCommand command,
            BiConsumer<CommandBatcher<Outcome>, Consumer<Outcome>> send) {
        Replica replica = replicaOf(command.name());
        if (replica == null) {
            return CompletableFuture.completedFuture(UNAVAILABLE);
        }
        CompletableFuture<Outcome> reply = new CompletableFuture<>();
        send.accept(replica.commands, reply::complete);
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
            ProducerTransactionCommand add =
                    addPartitionsCommand(name, producer, partitions, groups);
            return write(
                    add,
                    (commands, reply) ->
                            commands.submit(
                                    add.level(),
                                    ProducerTransactionCommand.encode(add),
                                    false,
                                    reply));
        }
        Replica replica = replicaOf(name);
        if (replica == null) {
            return CompletableFuture.completedFuture(UNAVAILABLE);
        }
        return awaitCaughtUp(replica.group)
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
        for (Replica replica : replicas.values()) {
            if (replica.machine.producer(producerId) != null) {
                return awaitCaughtUp(replica.group);
            }
        }
        replicas.values().forEach(replica -> reads.add(awaitCaughtUp(replica.group)));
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
