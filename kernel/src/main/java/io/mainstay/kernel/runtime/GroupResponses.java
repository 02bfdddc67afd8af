package io.mainstay.kernel.runtime;

import io.mainstay.common.Result;
import io.mainstay.kernel.group.GroupInfo;
import io.mainstay.kernel.group.ProposalOutcome;

import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/// The responses of several raft groups to one request.
///
/// @param byGroup the responses by group id
/// @param failures the error message of each group that did not respond, by group id
public record GroupResponses<A>(
        SortedMap<Integer, A> byGroup, SortedMap<Integer, String> failures) {

    /// Runs `request` for each of the distinct groups at once, and calls `done` after the last
    /// result.
    public static <A> void gather(
            Collection<Integer> groups,
            BiConsumer<Integer, Consumer<Result<A>>> request,
            Consumer<GroupResponses<A>> done) {
        GroupResponses<A> responses = new GroupResponses<>(new TreeMap<>(), new TreeMap<>());
        Set<Integer> distinct = new TreeSet<>(groups);
        if (distinct.isEmpty()) {
            done.accept(responses);
        }
        for (int group : distinct) {
            request.accept(
                    group,
                    result -> {
                        if (responses.add(group, result) == distinct.size()) {
                            done.accept(responses);
                        }
                    });
        }
    }

    private synchronized int add(int group, Result<A> result) {
        switch (result) {
            case Result.Applied<A>(A value) -> byGroup.put(group, value);
            case Result.Rejected<A>(var _, String message) -> failures.put(group, message);
            case Result.Unknown<A>(String message) -> failures.put(group, message);
        }
        return byGroup.size() + failures.size();
    }

    public boolean isComplete() {
        return failures.isEmpty();
    }

    /// Returns the responses in the order of their groups, or a rejection that names the groups
    /// without one.
    public Result<List<A>> all() {
        return isComplete()
                ? new Result.Applied<>(List.copyOf(byGroup.values()))
                : new Result.Rejected<>(
                        ProposalOutcome.Reason.UNAVAILABLE,
                        "No response from raft groups %s: %s"
                                .formatted(
                                        failures.keySet().stream()
                                                .map(group -> GroupInfo.of(group).name())
                                                .toList(),
                                        failures.firstEntry().getValue()));
    }
}
