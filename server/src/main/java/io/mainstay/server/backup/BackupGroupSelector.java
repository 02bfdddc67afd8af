package io.mainstay.server.backup;

import io.mainstay.kernel.group.GroupKind;
import io.mainstay.kernel.placement.DataGroups;
import io.mainstay.platform.Clock;
import io.mainstay.server.health.GroupContents;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import java.util.function.IntPredicate;

/// Decides which raft groups without a leader one backup may omit, and names what it then lacks. A
/// restore creates an omitted data group empty. Confined to the backup's thread.
public final class BackupGroupSelector {

    /// Longer than an election.
    private static final long LEADER_WAIT_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final GroupContents contents;
    private final Clock clock;
    private final boolean allowsPartial;
    private final long startedAt;
    private final Map<Integer, Long> leaderlessSince = new HashMap<>();
    private boolean omitsEmptyGroups = true;

    BackupGroupSelector(GroupContents contents, Clock clock, boolean allowsPartial) {
        this.contents = contents;
        this.clock = clock;
        this.allowsPartial = allowsPartial;
        this.startedAt = clock.nanoTime();
    }

    BackupGroupSelector omittingNone() {
        omitsEmptyGroups = false;
        return this;
    }

    /// Returns the data groups that have no leader.
    ///
    /// @throws IOException if the backup must wait for one of them
    List<Integer> selectOmitted(DataGroups intent, IntPredicate hasLeader) throws IOException {
        List<Integer> leaderless = intent.ids().stream().filter(id -> !hasLeader.test(id)).toList();
        if (!omitsEmptyGroups && !leaderless.isEmpty()) {
            throw new IOException(
                    "Raft groups %s have no leader: start or remove their nodes"
                            .formatted(leaderless));
        }
        long now = clock.nanoTime();
        leaderlessSince.keySet().retainAll(leaderless);
        List<Integer> awaited = new ArrayList<>();
        for (int id : leaderless) {
            long waited = now - leaderlessSince.computeIfAbsent(id, _ -> now);
            if (!mayOmitAfter(waited) && !contentsOf(intent, List.of(id)).isEmpty()) {
                awaited.add(id);
            }
        }
        if (!awaited.isEmpty()) {
            throw noLeader(awaited, contentsOf(intent, awaited));
        }
        return leaderless;
    }

    private boolean mayOmitAfter(long waitedNanos) {
        return allowsPartial && waitedNanos >= LEADER_WAIT_NANOS;
    }

    private static IOException noLeader(List<Integer> groups, List<String> stored) {
        return new IOException(
                "Cannot back up raft groups %s, which have no leader and store %s. Start their nodes, or omit them with 'mainstay backup --allow-partial'"
                        .formatted(groups, GroupContents.abbreviate(stored)));
    }

    List<String> contentsOf(DataGroups intent, List<Integer> groups) {
        return contentsOf(contents, intent, groups);
    }

    /// Names everything that some placed groups store.
    public static List<String> contentsOf(
            GroupContents contents, DataGroups intent, List<Integer> groups) {
        List<String> names = new ArrayList<>(contents.in(groups));
        if (groups.stream().anyMatch(id -> id <= intent.initialCount())) {
            names.addFirst(
                    "a share of all transactions, row locks, jobs, delayed messages and consumer offsets");
        }
        if (groups.stream().anyMatch(GroupKind.REGISTRY::has)) {
            names.addFirst("a share of the service registry");
        }
        if (groups.stream().anyMatch(GroupKind.KEYS::has)) {
            names.addFirst("a share of the Redis keys");
        }
        return names;
    }

    /// Returns the `single` groups of these nodes that have queues.
    List<Integer> usedSingleGroups(Collection<Integer> nodes) {
        return nodes.stream()
                .sorted()
                .filter(node -> !contents.pinnedTo(node).isEmpty())
                .map(GroupKind.SINGLE::id)
                .toList();
    }

    /// Returns those of the `single` groups that have a leader. Just after a start or the end of an
    /// upgrade, this node may not have had a report from a node that is up.
    ///
    /// @throws IOException if the backup must wait for the others
    List<Integer> selectSingleGroups(List<Integer> used, IntPredicate hasLeader)
            throws IOException {
        List<Integer> led = used.stream().filter(hasLeader::test).toList();
        if (led.size() < used.size() && !mayOmitAfter(clock.nanoTime() - startedAt)) {
            List<Integer> awaited = used.stream().filter(id -> !led.contains(id)).toList();
            throw noLeader(awaited, contents.in(awaited));
        }
        return led;
    }

    /// Returns the warning about omitted groups; empty if they store nothing.
    String describe(
            DataGroups intent,
            List<Integer> dataGroups,
            List<Integer> singleGroups,
            IntFunction<String> nodeNames) {
        List<String> sentences = new ArrayList<>();
        List<String> data = contentsOf(intent, dataGroups);
        if (!data.isEmpty()) {
            sentences.add(
                    "The backup is partial: it lacks raft groups %s, which have no leader and store %s"
                            .formatted(dataGroups, GroupContents.abbreviate(data)));
        }
        List<String> queues = new ArrayList<>();
        for (int group : singleGroups) {
            int node = GroupKind.ownerNode(group);
            contents.pinnedTo(node)
                    .forEach(queue -> queues.add(queue + " on " + nodeNames.apply(node)));
        }
        if (!queues.isEmpty()) {
            sentences.add(
                    "The backup lacks single-replica queues from before 0.3.0, because their nodes are down: "
                            + GroupContents.abbreviate(queues));
        }
        return String.join(". ", sentences);
    }
}
