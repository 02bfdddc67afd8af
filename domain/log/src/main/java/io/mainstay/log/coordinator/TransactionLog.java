package io.mainstay.log.coordinator;

import io.mainstay.kernel.group.CommandBatcher;
import io.mainstay.kernel.group.CommandBatcher.FailureReplyFactory;
import io.mainstay.kernel.group.FormatLevel;
import io.mainstay.kernel.group.MachineId;
import io.mainstay.kernel.group.RaftGroup;
import io.mainstay.log.api.Logs;
import io.mainstay.log.api.ProducerTransactions.Done;
import io.mainstay.log.api.ProducerTransactions.Outcome;
import io.mainstay.log.api.ProducerTransactions.Producer;
import io.mainstay.log.api.ProducerTransactions.Reason;
import io.mainstay.log.api.ProducerTransactions.Refused;
import io.mainstay.log.api.ProducerTransactions.State;
import io.mainstay.log.api.TransactionalWrite;
import io.mainstay.log.command.TransactionCommand;
import io.mainstay.log.state.TransactionsMachine;
import io.mainstay.log.view.TransactionView;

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

/// Reads and changes the replicated state of transactions, whichever node leads it. The transaction
/// coordinator, the group coordinator and the leaders of partitions all use it. Thread-safe.
public final class TransactionLog {

    private static final int PARTITIONS = ConsumerGroups.PARTITIONS;
    private static final long MAX_PENDING_BYTES = 8L << 20;
    private static final Outcome UNAVAILABLE = new Refused(Reason.UNAVAILABLE);

    private final Logs logs;
    private final Places places;
    private final IntSupplier level;
    private final Map<Integer, Replica> replicas = new TreeMap<>();

    /// This node's replica of a raft group.
    static final class Replica implements RaftGroup.LeadershipListener {
        final RaftGroup group;
        final TransactionsMachine machine;
        private final CommandBatcher<Outcome> commands;
        private volatile boolean leads;

        Replica(RaftGroup group, TransactionsMachine machine) {
            this.group = group;
            this.machine = machine;
            this.commands =
                    new CommandBatcher<>(
                            group, MachineId.PRODUCERS, MAX_PENDING_BYTES, new NoReply());
        }

        @Override
        public void onLeadershipGained(int term) {
            leads = true;
        }

        @Override
        public void onLeadershipLost(int term) {
            leads = false;
        }
    }

    private static final class NoReply implements FailureReplyFactory<Outcome> {
        @Override
        public Outcome rejected(io.mainstay.kernel.group.ProposalOutcome.Rejected refused) {
            return UNAVAILABLE;
        }

        @Override
        public Outcome unknown(String message) {
            return UNAVAILABLE;
        }
    }

    /// @param groups the data groups with a replica on this node
    /// @param level the cluster's [FormatLevel]
    public TransactionLog(
            List<RaftGroup> groups,
            Logs logs,
            IntFunction<TransactionsMachine> machines,
            IntSupplier level) {
        this.logs = logs;
        this.places = new Places(logs, TransactionCoordinator.TOPIC, PARTITIONS);
        this.level = level;
        for (RaftGroup group : groups) {
            Replica replica = new Replica(group, machines.apply(group.id()));
            replicas.put(group.id(), replica);
            group.addListener(replica);
        }
    }

    Places places() {
        return places;
    }

    /// Whether all nodes know numbered transactions, and with them version 2 of the protocol.
    public boolean isNumbered() {
        return level.getAsInt() >= FormatLevel.V0_3;
    }

    private @Nullable Replica replicaOf(String name) {
        return replicas.get(places.groupOf(logs.topics(), places.partitionOf(name)));
    }

    /// Whether this node is the coordinator of a transactional id.
    boolean isLed(String name) {
        Replica replica = replicaOf(name);
        return replica != null && replica.leads;
    }

    List<Replica> led() {
        return replicas.values().stream().filter(replica -> replica.leads).toList();
    }

    /// The state of a transactional id in the local replica, which may lag.
    public @Nullable TransactionView local(String name) {
        Replica replica = replicaOf(name);
        return replica == null ? null : replica.machine.producer(name);
    }

    /// The same by producer id.
    @Nullable TransactionView local(long producerId) {
        for (Replica replica : replicas.values()) {
            TransactionView view = replica.machine.producer(producerId);
            if (view != null) {
                return view;
            }
        }
        return null;
    }

    /// Whether a producer's transaction includes a partition and is not complete.
    public boolean hasOpen(long producerId, long partition) {
        TransactionView now = local(producerId);
        return now != null && now.partitions().contains(partition);
    }

    /// Proposes a command of the transaction coordinator. It is never forwarded to a later leader,
    /// where it could take effect after the producer's retry, in the next transaction.
    CompletableFuture<Outcome> propose(TransactionCommand command) {
        return write(
                command,
                (commands, reply) -> {
                    ByteBuffer bytes = TransactionCommand.encode(command);
                    if (command.endsTransaction()) {
                        commands.proposeFreeing(command.level(), bytes, reply);
                    } else {
                        commands.propose(command.level(), bytes, reply);
                    }
                });
    }

    /// Completes when the command is applied on this node.
    private CompletableFuture<Outcome> write(
            TransactionCommand command,
            BiConsumer<CommandBatcher<Outcome>, Consumer<Outcome>> send) {
        Replica replica = replicaOf(command.name());
        if (replica == null) {
            return CompletableFuture.completedFuture(UNAVAILABLE);
        }
        CompletableFuture<Outcome> reply = new CompletableFuture<>();
        send.accept(replica.commands, reply::complete);
        return reply;
    }

    /// The command that adds partitions to a producer's transaction, and opens it if need be.
    TransactionCommand addition(
            String name, Producer producer, List<Long> partitions, List<Integer> groups) {
        return isNumbered()
                ? new TransactionCommand.Enlist(name, producer, partitions, groups)
                : new TransactionCommand.Add(name, producer, partitions, groups);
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
            TransactionCommand add = addition(name, producer, partitions, groups);
            return write(
                    add,
                    (commands, reply) ->
                            commands.submit(
                                    add.level(), TransactionCommand.encode(add), false, reply));
        }
        Replica replica = replicaOf(name);
        if (replica == null) {
            return CompletableFuture.completedFuture(UNAVAILABLE);
        }
        return caughtUp(replica.group)
                .thenApply(
                        current ->
                                current
                                        ? check(local(name), producer, partitions, groups)
                                        : UNAVAILABLE);
    }

    /// Checks a write against one state of its transactional id.
    public static Outcome check(
            @Nullable TransactionView now,
            Producer producer,
            List<Long> partitions,
            List<Integer> groups) {
        if (now == null || !now.producer().equals(producer)) {
            return new Refused(TransactionView.rejection(now, producer));
        }
        if (now.state().isEnding()) {
            return new Refused(Reason.BUSY);
        }
        boolean included =
                now.state() == State.OPEN
                        && now.partitions().containsAll(partitions)
                        && now.groups().containsAll(groups);
        return included ? new Done(producer) : new Refused(Reason.WRONG_STATE);
    }

    /// Waits until the local replica has all that was decided about a producer before this call.
    ///
    /// @return false if that cannot be known now
    public CompletableFuture<Boolean> caughtUp(long producerId) {
        List<CompletableFuture<Boolean>> reads = new ArrayList<>();
        for (Replica replica : replicas.values()) {
            if (replica.machine.producer(producerId) != null) {
                return caughtUp(replica.group);
            }
        }
        replicas.values().forEach(replica -> reads.add(caughtUp(replica.group)));
        return all(reads);
    }

    /// A linearizable read barrier: true once the local replica is current, false if it failed.
    static CompletableFuture<Boolean> caughtUp(RaftGroup group) {
        CompletableFuture<Boolean> current = new CompletableFuture<>();
        group.awaitReadable(() -> current.complete(true), failed -> current.complete(false));
        return current;
    }

    static CompletableFuture<Boolean> all(List<CompletableFuture<Boolean>> results) {
        return CompletableFuture.allOf(results.toArray(CompletableFuture[]::new))
                .thenApply(done -> results.stream().allMatch(CompletableFuture::join));
    }
}
