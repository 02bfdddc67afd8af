package io.mainstay.topics.coordinator;

import io.mainstay.common.Check;
import io.mainstay.common.NamespaceName;
import io.mainstay.common.QualifiedName;
import io.mainstay.kernel.rpc.PeerRpc;
import io.mainstay.kernel.rpc.RpcMethod;
import io.mainstay.topics.api.ConsumerGroupAdmin;
import io.mainstay.topics.api.TopicView;
import io.mainstay.topics.coordinator.ConsumerGroupRpcs.EndTransactionRequest;
import io.mainstay.topics.coordinator.ConsumerGroupRpcs.ResetRequest;

import org.apache.kafka.common.errors.CoordinatorNotAvailableException;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.ToIntFunction;

/// A cluster-wide [ConsumerGroupAdmin] that sends each request to the node that coordinates the
/// group.
final class ClusterConsumerGroupAdmin implements ConsumerGroupAdmin {

    private static final int NO_COORDINATOR = -1;

    private final String namespace;
    private final PeerRpc rpc;
    private final LocalConsumerGroupAdmin local;
    private final ToIntFunction<String> coordinator;
    private final Supplier<Set<Integer>> coordinators;

    /// @param local the groups that this node coordinates
    /// @param coordinator returns the coordinator of a group name, or -1
    /// @param coordinators the nodes that coordinate groups, including -1 if a partition has no
    ///     leader
    ClusterConsumerGroupAdmin(
            String namespace,
            PeerRpc rpc,
            LocalConsumerGroupAdmin local,
            ToIntFunction<String> coordinator,
            Supplier<Set<Integer>> coordinators) {
        this.coordinators = coordinators;
        this.rpc = rpc;
        this.local = local;
        this.coordinator = coordinator;
        this.namespace = namespace;
    }

    /// Serves the requests of other nodes, for all namespaces.
    ///
    /// @param locals returns the groups of a namespace that this node coordinates
    static void serve(PeerRpc rpc, Function<String, LocalConsumerGroupAdmin> locals) {
        // A failed read sends no response, so the caller times out instead of seeing no groups.
        rpc.serve(
                ConsumerGroupRpcs.LIST,
                (_, _, done) -> locals.apply(NamespaceName.DEFAULT).list().thenAccept(done));
        rpc.serve(
                ConsumerGroupRpcs.LIST_IN_NAMESPACE,
                (_, namespace, done) -> locals.apply(namespace).list().thenAccept(done));
        rpc.serve(
                ConsumerGroupRpcs.DESCRIBE,
                (_, group, done) ->
                        locals.apply(QualifiedName.namespaceOf(group))
                                .describe(QualifiedName.nameOf(group))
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
        if (rpc.transport().others().isEmpty()) {
            return local.list();
        }
        return namespace.equals(NamespaceName.DEFAULT)
                ? listOnAllNodes(ConsumerGroupRpcs.LIST, true)
                : listOnAllNodes(ConsumerGroupRpcs.LIST_IN_NAMESPACE, namespace);
    }

    private <Q> CompletableFuture<List<Group>> listOnAllNodes(
            RpcMethod<Q, List<Group>> method, Q request) {
        CompletableFuture<List<Group>> all = new CompletableFuture<>();
        rpc.callAll(
                method,
                request,
                responses -> {
                    if (!responses.byNode().keySet().containsAll(coordinators.get())) {
                        all.completeExceptionally(unavailable());
                        return;
                    }
                    List<Group> found = new ArrayList<>();
                    responses.byNode().values().forEach(found::addAll);
                    found.sort(Comparator.comparing(Group::name));
                    all.complete(found);
                });
        return all;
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
    public CompletableFuture<DeleteOutcome> delete(String name) {
        int node = coordinator.applyAsInt(name);
        return isLocal(node)
                ? local.delete(name)
                : call(
                        node,
                        ConsumerGroupRpcs.DELETE,
                        qualify(name),
                        new DeleteOutcome.Unknown(
                                "The group coordinator did not respond, or runs a release before 0.3.0; the group may still exist"));
    }
}
