package io.mainstay.server.node;

import io.mainstay.kernel.cluster.ClusterMember;
import io.mainstay.kernel.cluster.VoterPlan;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/// Whose copies of queues go to which node: all that one has, since topics, transactions, jobs and backups need them together. One node after the other.
///
/// @param objection why it cannot be, a sentence; empty if it can
/// @param moves empty: the copies lie well
record CopiesPlan(String objection, List<Move> moves) {

    /// @param why one node is better than the other, half a sentence
    record Move(int from, int to, String why) {

        /// What will happen, a sentence each.
        List<String> steps(ClusterPicture now) {
            String giving = now.name(from);
            String taking = now.name(to);
            return List.of(
                    "%s starts anew in its process, and gets copies of all queues, topics and transactions."
                            .formatted(taking),
                    "Until it has everything, %s keeps its own, and its votes.".formatted(giving),
                    "Then %s starts anew without them: its disk is free, and it stays in the cluster. Clients of Kafka, dtm and Seata find %s in its place."
                            .formatted(giving, taking));
        }
    }

    /// A node must have so many times the free bytes of another one to be worth the way.
    private static final int MORE_ROOM = 2;

    /// A machine below that has time for its copies.
    private static final int BUSY_PERCENT = 80;

    /// Beside what copies take now.
    private static final double GROWTH = 1.2;

    /// By free disk and load. A node gives and takes once at most.
    static CopiesPlan best(ClusterPicture now, Collection<ClusterMember> members) {
        String objection = objection(now, members);
        if (!objection.isEmpty()) {
            return refused(objection);
        }
        Set<Integer> having = new TreeSet<>();
        Set<Integer> others = new TreeSet<>();
        for (int node : VoterPlan.remainingNodes(members)) {
            (now.hasQueues(node) ? having : others).add(node);
        }
        List<Move> moves = new ArrayList<>();
        Set<Integer> givers = new TreeSet<>(having);
        Move next;
        while ((next = best(now, members, having, givers, others)) != null) {
            moves.add(next);
            having.remove(next.from);
            having.add(next.to);
            givers.remove(next.from);
            others.remove(next.to);
        }
        return new CopiesPlan("", moves);
    }

    private static @Nullable Move best(
            ClusterPicture now,
            Collection<ClusterMember> members,
            Set<Integer> having,
            Set<Integer> givers,
            Set<Integer> others) {
        Move best = null;
        double most = 0;
        for (int from : givers) {
            for (int to : others) {
                Room giving = now.room(from);
                Room taking = now.room(to);
                if (!fits(giving, taking)
                        || now.isDiskLow(to)
                        || zones(members, having, from, to) < 0) {
                    continue;
                }
                long left = taking.freeBytes() - giving.journalBytes();
                boolean roomier = left >= MORE_ROOM * giving.freeBytes();
                boolean idler =
                        giving.busyPercent() > BUSY_PERCENT
                                && taking.busyPercent() * 2 <= giving.busyPercent()
                                && left * MORE_ROOM >= giving.freeBytes();
                double gain =
                        (roomier ? (double) left / Math.max(1, giving.freeBytes()) : 0)
                                + (idler ? giving.busyPercent() / 100.0 : 0);
                if (gain > most) {
                    most = gain;
                    best = new Move(from, to, why(now, from, to, roomier));
                }
            }
        }
        return best;
    }

    private static String why(ClusterPicture now, int from, int to, boolean roomier) {
        Room giving = now.room(from);
        Room taking = now.room(to);
        return roomier
                ? "%s has %s of disk left, %s %s"
                        .formatted(
                                now.name(from),
                                gib(giving.freeBytes()),
                                now.name(to),
                                gib(taking.freeBytes()))
                : "the machine of %s is busy to %d %%, that of %s to %d %%"
                        .formatted(
                                now.name(from),
                                giving.busyPercent(),
                                now.name(to),
                                taking.busyPercent());
    }

    private static String gib(long bytes) {
        return String.format(Locale.ROOT, "%.1f GiB", bytes / (double) (1 << 30));
    }

    private static boolean fits(Room giving, Room taking) {
        return taking.takesCopies()
                && giving.freeBytes() >= 0
                && taking.freeBytes() >= GROWTH * giving.journalBytes();
    }

    /// How many zones more have copies after a move.
    private static int zones(Collection<ClusterMember> members, Set<Integer> having, int from, int to) {
        Set<Integer> then = new HashSet<>(having);
        then.remove(from);
        then.add(to);
        return zones(members, then) - zones(members, having);
    }

    private static int zones(Collection<ClusterMember> members, Set<Integer> having) {
        return (int)
                members.stream()
                        .filter(member -> having.contains(member.node()))
                        .map(ClusterMember::zone)
                        .distinct()
                        .count();
    }

    /// What people ask for by name, if it can be.
    static CopiesPlan of(ClusterPicture now, Collection<ClusterMember> members, int from, int to) {
        String objection = objection(now, members);
        if (!objection.isEmpty()) {
            return refused(objection);
        }
        if (!now.hasQueues(from)) {
            return refused("%s has no copies of queues.".formatted(now.name(from)));
        }
        if (now.hasQueues(to)) {
            return refused("%s has copies of queues already.".formatted(now.name(to)));
        }
        if (!now.room(to).takesCopies()) {
            return refused(
                    "%s takes no copies of queues: its key cluster.replicas is false."
                            .formatted(now.name(to)));
        }
        if (now.isDiskLow(to)) {
            return refused("%s is low on disk.".formatted(now.name(to)));
        }
        if (!fits(now.room(from), now.room(to))) {
            return refused(
                    "The disk of %s is too small: %s are free, and the journal of %s has %s."
                            .formatted(
                                    now.name(to),
                                    gib(now.room(to).freeBytes()),
                                    now.name(from),
                                    gib(now.room(from).journalBytes())));
        }
        return new CopiesPlan("", List.of(new Move(from, to, "you asked for it")));
    }

    private static CopiesPlan refused(String why) {
        return new CopiesPlan(why, List.of());
    }

    /// Copies move while all of them are whole, and one node's at a time.
    private static String objection(ClusterPicture now, Collection<ClusterMember> members) {
        for (ClusterMember member : members) {
            if (member.isLeaving()) {
                return "%s is being replaced: one at a time.".formatted(now.name(member.node()));
            }
        }
        MovingCopies moving = MovingCopies.of(now, members);
        if (moving != null) {
            return "One at a time. " + moving.sentence();
        }
        // An impaired node is a reason to move, not to wait.
        return now.with(now.caughtUp(), Map.of()).state() == ClusterPicture.State.HEALTHY
                ? ""
                : "Copies move when all nodes are there and have everything. " + now.verdict();
    }
}
