package io.mainstay.kernel.group.engine;

import io.mainstay.platform.Clock;

import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/// Changes the voters and transfers the leadership of the raft groups that this node leads. Any
/// thread; the changes run on the driver thread, see [QuorumMembership].
public final class QuorumAdmin {

    /// A replica that has not fetched for this long is down or is installing a snapshot.
    private static final long FOLLOWER_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(3);

    public static final int ANY_TERM = -1;

    private final HostedGroups hosted;
    private final RaftSchedulerPool schedulers;
    private final Clock clock;

    public QuorumAdmin(HostedGroups hosted, RaftSchedulerPool schedulers, Clock clock) {
        this.hosted = hosted;
        this.schedulers = schedulers;
        this.clock = clock;
    }

    /// See [io.mainstay.kernel.host.RaftGroups#followers].
    public Set<Integer> followers(int group) {
        Set<Integer> active = new TreeSet<>();
        long now = clock.nanoTime();
        GroupRunner runner = hosted.find(group);
        if (runner == null) {
            return active;
        }
        runner.group()
                .fetchedAt
                .forEach(
                        (node, at) -> {
                            if (now - at < FOLLOWER_TIMEOUT_NANOS) {
                                active.add(node);
                            }
                        });
        return active;
    }

    /// See [io.mainstay.kernel.host.RaftGroups#changeVoter].
    public CompletableFuture<String> changeVoter(
            int group, int term, int node, String directory, boolean add) {
        Uuid id = Uuid.fromString(directory);
        return runOnLeader(
                group,
                term,
                engine ->
                        add
                                ? engine.membership().addVoter(node, id)
                                : engine.membership().removeVoter(node, id));
    }

    /// See [io.mainstay.kernel.host.RaftGroups#committedVoters].
    public CompletableFuture<List<Integer>> committedVoters(int group, int term) {
        return CompletableFuture.supplyAsync(
                () -> {
                    GroupRunner runner = findLed(group, term);
                    return runner != null && runner.engine().membership().isVoterSetCommitted()
                            ? runner.group().status().voters()
                            : List.of();
                },
                schedulers.of(group)::runOnDriver);
    }

    private @Nullable GroupRunner findLed(int group, int term) {
        GroupRunner runner = hosted.find(group);
        int led = runner == null ? -1 : runner.group().leaderTerm;
        return led >= 0 && (term == ANY_TERM || term == led) ? runner : null;
    }

    private CompletableFuture<String> runOnLeader(
            int id, int term, Function<GroupEngine, CompletableFuture<String>> task) {
        CompletableFuture<String> result = new CompletableFuture<>();
        schedulers
                .of(id)
                .runOnDriver(
                        () -> {
                            GroupRunner runner = findLed(id, term);
                            if (runner == null) {
                                result.complete("NOT_LEADER");
                                return;
                            }
                            task.apply(runner.engine())
                                    .whenComplete(
                                            (error, failure) ->
                                                    result.complete(
                                                            failure == null
                                                                    ? error
                                                                    : failure.toString()));
                        });
        return result;
    }

    /// See [io.mainstay.kernel.host.RaftGroups#resign].
    public void resign(int group, int successor) {
        schedulers
                .of(group)
                .runOnDriver(
                        () -> {
                            GroupRunner runner = hosted.find(group);
                            if (runner != null) {
                                runner.engine().membership().resign(successor);
                            }
                        });
    }

    /// See [io.mainstay.kernel.host.RaftGroups#resignAll].
    public boolean resignAll(Duration timeout) throws InterruptedException {
        List<LocalGroup> led = new ArrayList<>();
        for (GroupRunner runner : hosted.all()) {
            LocalGroup group = runner.group();
            if (group.leaderTerm >= 0 && !group.soleVoter && !group.isFenced()) {
                led.add(group);
                resign(group.id, -1);
            }
        }
        long end = clock.nanoTime() + timeout.toNanos();
        while (led.stream().anyMatch(group -> group.leader < 0 || group.leader == group.nodeId)) {
            if (clock.nanoTime() - end >= 0) {
                return false;
            }
            TimeUnit.MILLISECONDS.sleep(10);
        }
        return true;
    }
}
