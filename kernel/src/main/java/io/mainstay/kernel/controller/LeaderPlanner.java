package io.mainstay.kernel.controller;

import io.mainstay.kernel.controller.ClusterModel.Group;
import io.mainstay.kernel.controller.ClusterModel.Host;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.function.Predicate;

/// Chooses the preferred leaders in a [ClusterModel]. A leader stays unless its node may not lead
/// the group, or leads too many.
final class LeaderPlanner {
    private final ClusterModel model;
    private final Map<Host, Leads> leads = new HashMap<>();

    /// The groups that one node leads.
    private final class Leads {
        final int[] byPool = new int[model.pools];
        int total;
    }

    /// One transfer in a chain of them.
    private record Transfer(Group group, Host from) {}

    /// Gives each group a leader among its planned replicas, unless it is offline.
    LeaderPlanner(ClusterModel model) {
        this.model = model;
        List<Group> leaderless = new ArrayList<>();
        for (Group group : model.groups) {
            if (group.isOffline()) {
                group.leader = -1;
                continue;
            }
            List<Host> candidates = candidates(group);
            Host leader =
                    candidates.stream()
                            .filter(host -> host.id() == group.leader)
                            .findFirst()
                            .orElse(null);
            if (leader != null) {
                assign(group, leader);
            } else if (!candidates.isEmpty()) {
                leaderless.add(group);
            }
        }
        leaderless.forEach(
                group -> assign(group, Collections.min(candidates(group), byLeads(group.pool))));
    }

    private static List<Host> candidates(Group group) {
        if (!group.intent.isActive()) {
            // That node bootstraps the group, so it never changes.
            return group.replicas.stream().filter(host -> host.id() == group.leader).toList();
        }
        List<Host> eligible = prefer(group.replicas, LeaderPlanner::mayLead);
        eligible = prefer(eligible, group::isServedBy);
        for (Host host : group.pin) {
            if (eligible.contains(host)) {
                return List.of(host);
            }
        }
        for (Host host : eligible) {
            if (mayLead(host) && host.node.pinnedGroups().contains(group.intent.id())) {
                return List.of(host);
            }
        }
        if (!group.isReserved()) {
            eligible = prefer(eligible, host -> group.distanceOf(host) == 0);
        }
        // A new reserved group is about to be pinned to its leader.
        return group.isReserved() ? prefer(eligible, host -> host.id() == group.leader) : eligible;
    }

    /// Returns the nodes that meet the condition, or all if none does.
    private static List<Host> prefer(List<Host> hosts, Predicate<Host> condition) {
        for (Host host : hosts) {
            if (!condition.test(host)) {
                List<Host> preferred = hosts.stream().filter(condition).toList();
                return preferred.isEmpty() ? hosts : preferred;
            }
        }
        return hosts;
    }

    private static boolean mayLead(Host host) {
        return !host.node.drained() && !host.isDownOrDead();
    }

    private Leads leadsOf(Host host) {
        return leads.computeIfAbsent(host, _ -> new Leads());
    }

    private Comparator<Host> byLeads(int pool) {
        return Comparator.<Host>comparingInt(host -> leadsOf(host).byPool[pool])
                .thenComparingInt(host -> leadsOf(host).total);
    }

    private void assign(Group group, Host leader) {
        group.leader = leader.id();
        count(leader, group.pool, 1);
    }

    private void count(Host host, int pool, int change) {
        leadsOf(host).byPool[pool] += change;
        leadsOf(host).total += change;
    }

    /// Evens out the leaders of each pool, and then their totals.
    void evenOut() {
        model.groups.forEach(this::tryRoundRobin);
        boolean changed = true;
        while (changed) {
            changed = false;
            for (int pool = 0; pool < model.pools; pool++) {
                changed |= unloadEach(pool);
            }
        }
    }

    /// Prefers transfers that give adjacent groups different leaders. The partitions of a topic that
    /// was created on a single node are in adjacent groups.
    private void tryRoundRobin(Group group) {
        List<Host> hosts =
                candidates(group).stream().sorted(Comparator.comparingInt(Host::id)).toList();
        for (Host from : hosts) {
            if (from.id() == group.leader && mayLead(from)) {
                Host to = hosts.get((group.intent.id() - 1) % hosts.size());
                if (improves(from, to, group.pool)) {
                    count(from, group.pool, -1);
                    assign(group, to);
                }
                return;
            }
        }
    }

    private boolean unloadEach(int pool) {
        List<Host> hosts =
                model.hosts.stream()
                        .filter(host -> mayLead(host) && host.counts[pool] > 0)
                        .sorted(byLeads(pool))
                        .toList();
        Set<Host> exhausted = new HashSet<>();
        boolean changed = false;
        for (Host from : hosts.reversed()) {
            changed |= !exhausted.contains(from) && unload(from, pool, exhausted);
        }
        return changed;
    }

    /// Searches breadth-first for a chain of transfers that ends at a node with fewer leaders. The
    /// nodes in between keep their number.
    ///
    /// @param exhausted the nodes from which a search has failed; they are not visited again
    private boolean unload(Host source, int pool, Set<Host> exhausted) {
        Map<Host, Transfer> reachedBy = new HashMap<>();
        Queue<Host> queue = new ArrayDeque<>(List.of(source));
        for (Host from = queue.poll(); from != null; from = queue.poll()) {
            for (Group group : from.groups) {
                if (group.pool != pool || group.leader != from.id()) {
                    continue;
                }
                for (Host to : candidates(group)) {
                    if (to == source
                            || exhausted.contains(to)
                            || reachedBy.putIfAbsent(to, new Transfer(group, from)) != null) {
                        continue;
                    }
                    if (improves(source, to, pool)) {
                        transferAlong(reachedBy, to);
                        return true;
                    }
                    queue.add(to);
                }
            }
        }
        exhausted.addAll(reachedBy.keySet());
        return false;
    }

    private boolean improves(Host from, Host to, int pool) {
        int gap = leadsOf(from).byPool[pool] - leadsOf(to).byPool[pool];
        return gap > 1 || (gap == 1 && leadsOf(from).total - leadsOf(to).total > 1);
    }

    private void transferAlong(Map<Host, Transfer> reachedBy, Host end) {
        Host to = end;
        for (Transfer transfer = reachedBy.get(to);
                transfer != null;
                transfer = reachedBy.get(to)) {
            count(transfer.from, transfer.group.pool, -1);
            assign(transfer.group, to);
            to = transfer.from;
        }
    }
}
