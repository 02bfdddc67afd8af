package io.mainstay.log.coordinator;

import io.mainstay.kernel.question.RpcMethod;
import io.mainstay.kernel.question.PeerRpc;
import io.mainstay.log.api.Groups;
import io.mainstay.log.api.TopicView;
import io.mainstay.log.coordinator.GroupQuestions.End;
import io.mainstay.log.coordinator.GroupQuestions.Wish;

import org.apache.kafka.common.errors.CoordinatorNotAvailableException;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.function.ToIntFunction;

/// [Groups] of a whole cluster: each is asked of the node that coordinates it.
final class GroupsOfAll implements Groups {

    private static final int NOBODY = -1;

    private final PeerRpc questions;
    private final KnownGroups own;
    private final ToIntFunction<String> coordinator;
    private final Supplier<Set<Integer>> coordinators;

    /// @param own groups that this node coordinates
    /// @param coordinator of a group by its name, or -1
    /// @param coordinators the nodes that coordinate groups, with -1 if a partition has no leader
    GroupsOfAll(
            PeerRpc questions,
            KnownGroups own,
            ToIntFunction<String> coordinator,
            Supplier<Set<Integer>> coordinators) {
        this.coordinators = coordinators;
        this.questions = questions;
        this.own = own;
        this.coordinator = coordinator;
        // A failed read sends no response, so the caller times out instead of seeing no groups.
        questions.serve(GroupQuestions.ALL, (node, asked, done) -> own.all().thenAccept(done));
        questions.serve(
                GroupQuestions.DETAILS, (node, name, done) -> own.details(name).thenAccept(done));
        questions.serve(GroupQuestions.RESET, (node, wish, done) -> reset(wish).thenAccept(done));
    }

    private static Reset away() {
        return new Reset.Refused(UNAVAILABLE);
    }

    private CompletableFuture<Reset> reset(Wish wish) {
        TopicView topic = own.logs().topics().topic(wish.topic());
        return topic == null
                ? CompletableFuture.completedFuture(
                        new Reset.Refused("there is no topic '" + wish.topic() + "'"))
                : own.reset(wish.group(), topic, wish.to(), wish.dryRun());
    }

    /// Ends a transaction in the offsets of consumer groups.
    ///
    /// @param node that coordinates them, another one than this
    CompletableFuture<Boolean> end(int node, End end) {
        return ask(node, GroupQuestions.END, end, false);
    }

    private <Q, A> CompletableFuture<A> ask(int node, RpcMethod<Q, A> kind, Q asked, A otherwise) {
        CompletableFuture<A> answer = new CompletableFuture<>();
        questions.call(node, kind, asked, said -> answer.complete(said.orElse(otherwise)));
        return answer;
    }

    /// Whether the group is asked for here.
    private boolean isOwn(int node) {
        return node == NOBODY || node == questions.transport().self();
    }

    @Override
    public CompletableFuture<List<Group>> all() {
        if (questions.transport().others().isEmpty()) {
            return own.all();
        }
        CompletableFuture<List<Group>> all = new CompletableFuture<>();
        questions.callAll(
                GroupQuestions.ALL,
                true,
                answers -> {
                    if (!answers.byNode().keySet().containsAll(coordinators.get())) {
                        all.completeExceptionally(unavailable());
                        return;
                    }
                    List<Group> found = new ArrayList<>();
                    answers.byNode().values().forEach(found::addAll);
                    found.sort(Comparator.comparing(Group::name));
                    all.complete(found);
                });
        return all;
    }

    @Override
    public CompletableFuture<Details> details(String name) {
        int node = coordinator.applyAsInt(name);
        return isOwn(node) ? own.details(name) : remoteDetails(node, name);
    }

    private CompletableFuture<Details> remoteDetails(int node, String name) {
        CompletableFuture<Optional<Details>> response = new CompletableFuture<>();
        questions.call(node, GroupQuestions.DETAILS, name, response::complete);
        return response.thenApply(details -> details.orElseThrow(GroupsOfAll::unavailable));
    }

    private static RuntimeException unavailable() {
        return new CoordinatorNotAvailableException(UNAVAILABLE);
    }

    @Override
    public CompletableFuture<Reset> reset(String name, TopicView topic, Target to, boolean dryRun) {
        int node = coordinator.applyAsInt(name);
        return isOwn(node)
                ? own.reset(name, topic, to, dryRun)
                : ask(node, GroupQuestions.RESET, new Wish(name, topic.name(), to, dryRun), away());
    }
}
