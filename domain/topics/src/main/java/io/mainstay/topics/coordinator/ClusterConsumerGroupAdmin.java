package io.mainstay.topics.coordinator;

import io.mainstay.common.Check;
import io.mainstay.common.NamespaceName;
import io.mainstay.common.QualifiedName;
import io.mainstay.common.Result;
import io.mainstay.kernel.rpc.PeerRpc;
import io.mainstay.kernel.rpc.RpcMethod;
import io.mainstay.kernel.runtime.GroupResponses;
import io.mainstay.kernel.runtime.LeaderCalls;
import io.mainstay.topics.api.ConsumerGroupAdmin;
import io.mainstay.topics.api.PartitionAssignment;
import io.mainstay.topics.api.TopicView;
import io.mainstay.topics.coordinator.ConsumerGroupRpcs.EndTransactionRequest;
import io.mainstay.topics.coordinator.ConsumerGroupRpcs.ResetRequest;

import org.apache.kafka.common.errors.CoordinatorNotAvailableException;

import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.ToIntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// A cluster-wide [ConsumerGroupAdmin] that sends each request to the node that coordinates the
/// group.
final class ClusterConsumerGroupAdmin implements ConsumerGroupAdmin {

    private static final int NO_COORDINATOR = -1;

    private final String namespace;
    private final PeerRpc rpc;
    private final LeaderCalls leaders;
    private final LocalConsumerGroupAdmin local;
    private final ToIntFunction<String> coordinator;

    /// @param local the groups that this node coordinates
    /// @param coordinator returns the coordinator of a group name, or -1
    ClusterConsumerGroupAdmin(
            String namespace,
            PeerRpc rpc,
            LeaderCalls leaders,
            LocalConsumerGroupAdmin local,
            ToIntFunction<String> coordinator) {
        this.rpc = rpc;
        this.leaders = leaders;
        this.local = local;
        this.coordinator = coordinator;
        this.namespace = namespace;
    }

    /// Serves the requests of other nodes, for all namespaces.
    ///
    /// @param locals returns the groups of a namespace that this node coordinates
    static void serve(
            PeerRpc rpc, LeaderCalls leaders, Function<String, LocalConsumerGroupAdmin> locals) {
        leaders.serve(
                ConsumerGroupRpcs.LIST_IN_PARTITIONS,
                (led, request, done) ->
                        locals.apply(request.namespace())
                                .listIn(request.partitions())
                                .<Result<List<Group>>>thenApply(Result.Applied::new)
                                .exceptionally(_ -> LeaderCalls.notLeader(led.id()))
                                .thenAccept(done));
        leaders.serve(
                ConsumerGroupRpcs.DESCRIBE_IN_PARTITIONS,
                (led, request, done) ->
                        locals.apply(request.namespace())
                                .describeIn(request.partitions())
                                .<Result<List<Details>>>thenApply(Result.Applied::new)
                                .exceptionally(_ -> LeaderCalls.notLeader(led.id()))
                                .thenAccept(done));
        rpc.serve(
                ConsumerGroupRpcs.DESCRIBE,
                (_, group, done) ->
                        locals.apply(QualifiedName.namespaceOf(group))
                                .describe(QualifiedName.nameOf(group))
                                .thenAccept(done));
        rpc.serve(
                ConsumerGroupRpcs.ASSIGNMENTS,
                (_, request, done) ->
                        locals.apply(request.namespace())
                                .assignments(request.groups())
                                .thenAccept(done));
        rpc.serve(
                ConsumerGroupRpcs.RESET,
                (_, reset, done) ->
                        resetOffsets(locals.apply(QualifiedName.namespaceOf(reset.group())), reset)
                                .thenAccept(done));
        rpc.serve(
                ConsumerGroupRpcs.DELETE,
                (_, group, done) ->
                        locals.apply(QualifiedName.namespaceOf(group))
                                .delete(QualifiedName.nameOf(group))
                                .thenApply(GroupDeletionReply::of)
                                .thenAccept(done));
    }

    private String qualify(String group) {
        Check.that(!QualifiedName.isReserved(group), "A reserved group name was not rejected");
        return QualifiedName.of(namespace, group);
    }

    private static ResetOutcome rejectUnavailable() {
        return new ResetOutcome.Rejected(UNAVAILABLE);
    }

    private static CompletableFuture<ResetOutcome> resetOffsets(
            LocalConsumerGroupAdmin local, ResetRequest resetRequest) {
        TopicView topic = local.topicStore().topics().topic(resetRequest.topic());
        return topic == null
                ? CompletableFuture.completedFuture(
                        new ResetOutcome.Rejected("Unknown topic '" + resetRequest.topic() + "'"))
                : local.resetOffsets(
                        QualifiedName.nameOf(resetRequest.group()),
                        topic,
                        resetRequest.to(),
                        resetRequest.dryRun());
    }

    /// Commits or aborts the offsets of a transaction on a remote coordinator.
    ///
    /// @param node the coordinator, which must not be this node
    CompletableFuture<Boolean> endTransaction(int node, EndTransactionRequest end) {
        return namespace.equals(NamespaceName.DEFAULT)
                ? call(node, ConsumerGroupRpcs.END_TRANSACTION, end, false)
                : call(
                        node,
                        ConsumerGroupRpcs.END_TRANSACTION_IN_NAMESPACE,
                        new ConsumerGroupRpcs.NamespaceEndRequest(namespace, end),
                        false);
    }

    private <Q, A> CompletableFuture<A> call(
            int node, RpcMethod<Q, A> method, Q request, A fallback) {
        CompletableFuture<A> response = new CompletableFuture<>();
        rpc.call(node, method, request, result -> response.complete(result.orElse(fallback)));
        return response;
    }

    /// Whether this node handles a request for that coordinator itself.
    private boolean isLocal(int node) {
        return node == NO_COORDINATOR || node == rpc.transport().self();
    }

    @Override
    public CompletableFuture<List<Group>> list() {
        return gather(ConsumerGroupRpcs.LIST_IN_PARTITIONS)
                .thenApply(ClusterConsumerGroupAdmin::sorted);
    }

    /// Describes all groups, or fails.
    CompletableFuture<List<Details>> describeAll() {
        return gather(ConsumerGroupRpcs.DESCRIBE_IN_PARTITIONS)
                .thenCompose(
                        lists ->
                                local.withEndOffsets(
                                        lists.stream().flatMap(List::stream).toList()));
    }

    private <A> CompletableFuture<Collection<A>> gather(
            RpcMethod<ConsumerGroupRpcs.ListRequest, A> method) {
        return local.topicStore()
                .awaitCurrentTopics()
                .thenCompose(
                        current ->
                                current
                                        ? callLeaders(method)
                                        : CompletableFuture.failedFuture(unavailable()));
    }

    /// Covers each partition exactly once, even while its coordinator changes.
    private <A> CompletableFuture<Collection<A>> callLeaders(
            RpcMethod<ConsumerGroupRpcs.ListRequest, A> method) {
        TopicView topic = local.topicStore().topics().topic(ConsumerGroupCoordinator.TOPIC);
        List<Integer> raftGroups = topic == null ? List.of() : topic.raftGroups();
        CompletableFuture<GroupResponses<A>> gathered = new CompletableFuture<>();
        GroupResponses.<A>gather(
                raftGroups,
                (raftGroup, done) -> {
                    List<Integer> partitions =
                            IntStream.range(0, raftGroups.size())
                                    .filter(i -> raftGroups.get(i).equals(raftGroup))
                                    .boxed()
                                    .toList();
                    leaders.callIdempotent(
                            raftGroup,
                            method,
                            new ConsumerGroupRpcs.ListRequest(namespace, partitions),
                            done);
                },
                gathered::complete);
        return gathered.thenApply(
                responses -> {
                    if (!responses.isComplete()) {
                        throw unavailable();
                    }
                    return responses.byGroup().values();
                });
    }

    private static List<Group> sorted(Collection<List<Group>> lists) {
        return lists.stream()
                .flatMap(List::stream)
                .sorted(Comparator.comparing(Group::name))
                .toList();
    }

    @Override
    public CompletableFuture<Details> describe(String name) {
        int node = coordinator.applyAsInt(name);
        return isLocal(node) ? local.describe(name) : remoteDetails(node, name);
    }

    private CompletableFuture<Details> remoteDetails(int node, String name) {
        CompletableFuture<Optional<Details>> response = new CompletableFuture<>();
        rpc.call(node, ConsumerGroupRpcs.DESCRIBE, qualify(name), response::complete);
        return response.thenApply(
                details -> details.orElseThrow(ClusterConsumerGroupAdmin::unavailable));
    }

    /// Sends one request to each coordinator, and fails if one does not respond.
    CompletableFuture<List<PartitionAssignment>> assignments(List<String> groups) {
        CompletableFuture<Stream<PartitionAssignment>> all =
                CompletableFuture.completedFuture(Stream.empty());
        for (var coordinated :
                groups.stream()
                        .collect(Collectors.groupingBy(coordinator::applyAsInt))
                        .entrySet()) {
            all =
                    all.thenCombine(
                            assignmentsAt(coordinated.getKey(), coordinated.getValue()),
                            (before, more) -> Stream.concat(before, more.stream()));
        }
        return all.thenApply(Stream::toList);
    }

    private CompletableFuture<List<PartitionAssignment>> assignmentsAt(
            int node, List<String> groups) {
        if (isLocal(node)) {
            return local.assignments(groups);
        }
        CompletableFuture<Optional<List<PartitionAssignment>>> response = new CompletableFuture<>();
        rpc.call(
                node,
                ConsumerGroupRpcs.ASSIGNMENTS,
                new ConsumerGroupRpcs.AssignmentsRequest(namespace, groups),
                response::complete);
        return response.thenApply(
                found -> found.orElseThrow(ClusterConsumerGroupAdmin::unavailable));
    }

    private static RuntimeException unavailable() {
        return new CoordinatorNotAvailableException(UNAVAILABLE);
    }

    @Override
    public CompletableFuture<ResetOutcome> resetOffsets(
            String name, TopicView topic, ResetTarget to, boolean dryRun) {
        int node = coordinator.applyAsInt(name);
        return isLocal(node)
                ? local.resetOffsets(name, topic, to, dryRun)
                : call(
                        node,
                        ConsumerGroupRpcs.RESET,
                        new ResetRequest(qualify(name), topic.name(), to, dryRun),
                        rejectUnavailable());
    }

    @Override
    public CompletableFuture<Result<Result.Empty>> delete(String name) {
        int node = coordinator.applyAsInt(name);
        return isLocal(node)
                ? local.delete(name)
                : call(
                                node,
                                ConsumerGroupRpcs.DELETE,
                                qualify(name),
                                new GroupDeletionReply.Unknown(
                                        "The group coordinator did not respond; the group may still exist"))
                        .thenApply(reply -> reply.toResult(name));
    }
}
