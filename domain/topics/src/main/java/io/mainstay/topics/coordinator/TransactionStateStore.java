package io.mainstay.topics.coordinator;

import io.mainstay.common.Result;
import io.mainstay.kernel.group.RaftGroup;
import io.mainstay.kernel.runtime.EncodedCommand;
import io.mainstay.kernel.runtime.GroupResponses;
import io.mainstay.kernel.runtime.LeaderCalls;
import io.mainstay.kernel.runtime.Replica;
import io.mainstay.kernel.runtime.ReplicatedService;
import io.mainstay.topics.api.ProducerTransactions.Done;
import io.mainstay.topics.api.ProducerTransactions.Outcome;
import io.mainstay.topics.api.ProducerTransactions.Producer;
import io.mainstay.topics.api.ProducerTransactions.Reason;
import io.mainstay.topics.api.ProducerTransactions.Rejected;
import io.mainstay.topics.api.ProducerTransactions.State;
import io.mainstay.topics.api.TopicStore;
import io.mainstay.topics.api.TopicView;
import io.mainstay.topics.api.TransactionalWrite;
import io.mainstay.topics.command.ProducerTransactionCommand;
import io.mainstay.topics.coordinator.ProducerTransactionRpcs.TransactionScope;
import io.mainstay.topics.coordinator.ProducerTransactionRpcs.Verification;
import io.mainstay.topics.coordinator.ProducerTransactionRpcs.VerifyRequest;
import io.mainstay.topics.state.ProducerTransactionsMachine;
import io.mainstay.topics.view.ProducerTransactionView;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/// Reads and changes the replicated state of producer transactions, whichever node leads its raft
/// group. Used by the transaction coordinator, the group coordinator and partition leaders.
/// Thread-safe.
public final class TransactionStateStore {

    private static final int PARTITIONS = ConsumerGroupCoordinator.PARTITIONS;
    private static final Outcome UNAVAILABLE = new Rejected(Reason.UNAVAILABLE);

    private static final Verification UNVERIFIED = new Verification(UNAVAILABLE, 0);
    private static final int MAX_HINTS = 50_000;

    /// The raft group that last had a producer id. Saves asking all groups.
    private final Map<Long, Integer> groupHints = new ConcurrentHashMap<>();

    private final LeaderCalls leaders;
    private final TopicStore topicStore;
    private final CoordinatorPartitions coordinatorPartitions;
    private final ReplicatedService<ProducerTransactionsMachine, Outcome> service;

    public TransactionStateStore(
            ReplicatedService<ProducerTransactionsMachine, Outcome> service,
            LeaderCalls leaders,
            TopicStore topicStore) {
        this.topicStore = topicStore;
        this.coordinatorPartitions =
                new CoordinatorPartitions(topicStore, TransactionCoordinator.TOPIC, PARTITIONS);
        this.service = service;
        this.leaders = leaders;
        leaders.serve(
                ProducerTransactionRpcs.VERIFY,
                (_, request, done) ->
                        verifyLocally(request)
                                .thenAccept(
                                        verified -> done.accept(new Result.Applied<>(verified))));
    }

    CoordinatorPartitions coordinatorPartitions() {
        return coordinatorPartitions;
    }

    /// Returns -1 before `__transaction_state` exists.
    private int raftGroupOf(String name) {
        return coordinatorPartitions.raftGroupOf(
                topicStore.topics(), coordinatorPartitions.partitionOf(name));
    }

    private @Nullable Replica<ProducerTransactionsMachine, Outcome> replicaOf(String name) {
        return service.serving(raftGroupOf(name));
    }

    /// Whether [#local] follows the state of a transactional id.
    public boolean isLocal(String name) {
        return replicaOf(name) != null;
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

    /// Proposes a command of the transaction coordinator. It is never forwarded to a later leader,
    /// where it could take effect after the producer's retry, in the next transaction.
    CompletableFuture<Outcome> propose(ProducerTransactionCommand command) {
        return write(command, true);
    }

    /// Removes the transactional ids of a namespace from every raft group.
    public CompletableFuture<Result<Result.Empty>> forgetNamespace(String namespace) {
        TopicView topic = topicStore.topics().topic(TransactionCoordinator.TOPIC);
        var command = new ProducerTransactionCommand.ForgetNamespace(namespace);
        CompletableFuture<Result<Result.Empty>> done = new CompletableFuture<>();
        GroupResponses.<Outcome>gather(
                topic == null ? List.of() : topic.raftGroups(),
                (group, responded) ->
                        service.write(
                                group,
                                EncodedCommand.of(ProducerTransactionCommand.CODEC, command, true),
                                responded),
                responses -> done.complete(responses.all().map(_ -> Result.Empty.VALUE)));
        return done;
    }

    /// Completes when the command is applied on this node.
    private CompletableFuture<Outcome> write(ProducerTransactionCommand command, boolean asLeader) {
        var replica = replicaOf(command.name());
        if (replica == null) {
            return CompletableFuture.completedFuture(UNAVAILABLE);
        }
        EncodedCommand encoded =
                EncodedCommand.of(
                        ProducerTransactionCommand.CODEC, command, command.endsTransaction());
        CompletableFuture<Outcome> reply = new CompletableFuture<>();
        Consumer<Result<Outcome>> done = result -> reply.complete(result.orElse(UNAVAILABLE));
        if (asLeader) {
            replica.writeAsLeader(encoded, done);
        } else {
            replica.write(encoded, done);
        }
        return reply;
    }

    /// Checks that a write belongs to the producer's open transaction at some moment after this
    /// call. In version 2 of the protocol the write itself adds its partitions.
    ///
    /// @param groups partitions of `__consumer_offsets`
    public CompletableFuture<Verification> verify(
            TransactionalWrite write,
            Producer producer,
            List<Long> partitions,
            List<Integer> groups) {
        VerifyRequest request = new VerifyRequest(write, producer, partitions, groups);
        int raftGroup = raftGroupOf(write.transactionalId());
        if (raftGroup < 0 || isLocal(write.transactionalId())) {
            return verifyLocally(request);
        }
        CompletableFuture<Verification> verified = new CompletableFuture<>();
        leaders.callIdempotent(
                raftGroup,
                ProducerTransactionRpcs.VERIFY,
                request,
                result -> verified.complete(result.orElse(UNVERIFIED)));
        return verified;
    }

    private CompletableFuture<Verification> verifyLocally(VerifyRequest request) {
        String name = request.write().transactionalId();
        Producer producer = request.producer();
        var replica = replicaOf(name);
        if (replica == null) {
            return CompletableFuture.completedFuture(UNVERIFIED);
        }
        // Forwarding and repeating the write is safe: the epoch is valid for this transaction only.
        CompletableFuture<Outcome> current =
                request.write().addsPartition()
                        ? write(
                                new ProducerTransactionCommand.Enlist(
                                        name, producer, request.partitions(), request.groups()),
                                false)
                        : awaitCaughtUp(replica.group())
                                .thenApply(caughtUp -> caughtUp ? new Done(producer) : UNAVAILABLE);
        return current.thenApply(
                outcome -> {
                    ProducerTransactionView state = replica.machine().producer(name);
                    return new Verification(
                            outcome instanceof Done
                                    ? check(state, producer, request.partitions(), request.groups())
                                    : outcome,
                            state == null ? 0 : state.number());
                });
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

    /// Reads a producer's transaction linearizably. The result is empty only if every raft group with
    /// transactions has responded that it does not know the id.
    public CompletableFuture<Result<Optional<TransactionScope>>> find(long producerId) {
        Integer hint = groupHints.get(producerId);
        if (hint == null) {
            return findInAllGroups(producerId);
        }
        return findIn(List.of(hint), producerId)
                .thenCompose(
                        result ->
                                result.map(Optional::isEmpty).orElse(false)
                                        ? findInAllGroups(producerId)
                                        : CompletableFuture.completedFuture(result));
    }

    private CompletableFuture<Result<Optional<TransactionScope>>> findInAllGroups(long producerId) {
        TopicView topic = topicStore.topics().topic(TransactionCoordinator.TOPIC);
        // This node may not know yet that the topic exists.
        return findIn(topic == null ? service.dataGroups() : topic.raftGroups(), producerId);
    }

    /// At most one raft group has the id, so a match does not wait for the others.
    private CompletableFuture<Result<Optional<TransactionScope>>> findIn(
            List<Integer> raftGroups, long producerId) {
        CompletableFuture<Result<Optional<TransactionScope>>> found = new CompletableFuture<>();
        GroupResponses.<List<TransactionScope>>gather(
                raftGroups,
                (group, responded) ->
                        service.read(
                                group,
                                ProducerTransactionRpcs.BY_PRODUCER,
                                producerId,
                                result -> {
                                    for (TransactionScope scope : result.orElse(List.of())) {
                                        rememberGroup(producerId, group);
                                        found.complete(new Result.Applied<>(Optional.of(scope)));
                                    }
                                    responded.accept(result);
                                }),
                responses -> found.complete(responses.all().map(_ -> Optional.empty())));
        return found;
    }

    private void rememberGroup(long producerId, int raftGroup) {
        if (groupHints.size() >= MAX_HINTS) {
            groupHints.clear();
        }
        groupHints.put(producerId, raftGroup);
    }

    /// A linearizable read barrier: true once the local replica is current, false if it failed.
    public static CompletableFuture<Boolean> awaitCaughtUp(RaftGroup group) {
        CompletableFuture<Boolean> current = new CompletableFuture<>();
        group.awaitReadable(() -> current.complete(true), failed -> current.complete(false));
        return current;
    }

    static CompletableFuture<Boolean> allTrue(List<CompletableFuture<Boolean>> results) {
        return CompletableFuture.allOf(results.toArray(CompletableFuture[]::new))
                .thenApply(done -> results.stream().allMatch(CompletableFuture::join));
    }
}
