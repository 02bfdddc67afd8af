package io.mainstay.kernel.group;

import org.apache.kafka.server.common.OffsetAndEpoch;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Checks the invariants of all raft groups throughout a simulation.
public final class SimChecker {

    /// Event counts for the report.
    public static final class Counts {
        long proposals;
        public long acknowledged;
        long remembered;
        long unknown;
        long voterChanges;
        long stepsAheadOfLog;
        long restartsForSnapshots;
        long replicasAdded;
        long replicasRemoved;
        long submitted;
        long submittedUnknown;
        long reads;
        long readsServed;
        public long frames;
        long kills;
        long powerCuts;
        long elections;
        long snapshots;
        long installs;
        long pieces;
        long truncations;
        long thrown;
        long rebuilds;
        long sealedBytes;
        long segmentRepairs;
        long linkedSegments;
        long large;
        long largeForwarded;

        void add(Counts other) {
            proposals += other.proposals;
            acknowledged += other.acknowledged;
            remembered += other.remembered;
            unknown += other.unknown;
            voterChanges += other.voterChanges;
            stepsAheadOfLog += other.stepsAheadOfLog;
            restartsForSnapshots += other.restartsForSnapshots;
            replicasAdded += other.replicasAdded;
            replicasRemoved += other.replicasRemoved;
            submitted += other.submitted;
            submittedUnknown += other.submittedUnknown;
            reads += other.reads;
            readsServed += other.readsServed;
            frames += other.frames;
            kills += other.kills;
            powerCuts += other.powerCuts;
            elections += other.elections;
            snapshots += other.snapshots;
            installs += other.installs;
            pieces += other.pieces;
            truncations += other.truncations;
            thrown += other.thrown;
            rebuilds += other.rebuilds;
            sealedBytes += other.sealedBytes;
            segmentRepairs += other.segmentRepairs;
            linkedSegments += other.linkedSegments;
            large += other.large;
            largeForwarded += other.largeForwarded;
        }

        @Override
        public String toString() {
            return "%,d commands acknowledged, %,d in memory of %,d (%,d unknown), %,d submitted (%,d unknown), %,d reads served of %,d, %,d frames, %,d kills, %,d power cuts, %,d elections, %,d snapshots, %,d installed with %,d pieces, %,d truncations, %,d changes of voters, %,d exceptions thrown in a group, %,d groups rebuilt, %,d bytes sealed"
                    .formatted(
                            acknowledged,
                            remembered,
                            proposals,
                            unknown,
                            submitted,
                            submittedUnknown,
                            readsServed,
                            reads,
                            frames,
                            kills,
                            powerCuts,
                            elections,
                            snapshots,
                            installs,
                            pieces,
                            truncations,
                            voterChanges,
                            thrown,
                            rebuilds,
                            sealedBytes);
        }
    }

    /// Tolerance for a timestamp's transit time to the next leader, and for rounding.
    static final long CLOCK_SLACK_MS = 1_000;

    /// Enough bits for the index of a command within an entry.
    private static final int PLACE_SHIFT = 20;

    final Counts counts = new Counts();
    private final List<GroupModel> groups = new ArrayList<>();

    private final boolean commandsRepeat;
    private final boolean snapshotsAreIdentical;

    SimChecker(int groupCount, SimWorkload workload) {
        this.commandsRepeat = workload.repeatsCommands();
        this.snapshotsAreIdentical = workload.hasIdenticalSnapshots();
        for (int i = 0; i < groupCount; i++) {
            groups.add(new GroupModel());
        }
    }

    static void require(boolean holds, String message, Object... args) {
        if (!holds) {
            throw new SimulationFailure(message.formatted(args), null);
        }
    }

    /// Checks that no other replica ever leads the same term. The same replica may lead it again if
    /// a power cut lost its first leadership.
    void onLeader(int node, int group, int term) {
        Integer before = groups.get(group).leaders.putIfAbsent(term, node);
        if (before == null) {
            counts.elections++;
        }
        require(
                before == null || before == node,
                "group %d: nodes %d and %d both lead term %d",
                group,
                before,
                node,
                term);
    }

    /// Checks that the group's timestamps advance with real time, regardless of the leader and its
    /// wall clock, so that nothing expires early.
    ///
    /// @param continuous whether the leader knows the age of the last timestamp; only a process
    ///     that has seen no leader uses its wall clock
    void onTimestamp(int node, int group, long ms, long nanos, boolean continuous) {
        GroupModel truth = groups.get(group);
        long passedMs = (nanos - truth.stampedNanos) / 1_000_000;
        long max = truth.stampedMs + passedMs + passedMs / 8 + CLOCK_SLACK_MS;
        require(
                !continuous || truth.stampedMs == 0 || ms <= max,
                "group %d: node %d stamps %d ms after %d ms that were stamped %d ms ago",
                group,
                node,
                ms,
                truth.stampedMs,
                passedMs);
        if (ms >= truth.stampedMs + passedMs) {
            truth.stampedMs = ms;
            truth.stampedNanos = nanos;
        }
    }

    /// Checks that all replicas apply the same command at a place in the log, and have the same
    /// state after it.
    void onApplied(int node, int group, long place, long command, long digest) {
        GroupModel truth = groups.get(group);
        Applied known = truth.log.get(place);
        if (known == null) {
            truth.log.put(place, new Applied(node, command, digest));
            Long twice = commandsRepeat ? null : truth.places.putIfAbsent(command, place);
            require(
                    twice == null,
                    "group %d: a command stands at offset %d and again at %d",
                    group,
                    offset(twice == null ? 0 : twice),
                    offset(place));
            return;
        }
        require(
                known.command == command,
                "group %d: nodes %d and %d applied different commands at offset %d%s",
                group,
                known.node,
                node,
                offset(place),
                offset(place) <= truth.acknowledged ? ", which was acknowledged" : "");
        require(
                known.digest == digest,
                "group %d: nodes %d and %d differ in state after offset %d",
                group,
                known.node,
                node,
                offset(place));
    }

    static long place(long offset, int index) {
        return offset << PLACE_SHIFT | index;
    }

    private static long offset(long place) {
        return place >> PLACE_SHIFT;
    }

    /// Records that a client's commands were acknowledged as applied at that offset.
    void acknowledged(int group, long offset, List<Long> commands) {
        counts.acknowledged += commands.size();
        GroupModel truth = groups.get(group);
        for (int i = 0; i < commands.size(); i++) {
            Applied known = truth.log.get(place(offset, i));
            require(
                    known != null && known.command == commands.get(i),
                    "group %d: offset %d was acknowledged and holds something else",
                    group,
                    offset);
        }
        truth.acknowledged = Math.max(truth.acknowledged, offset);
    }

    /// Records that a sole voter acknowledged commands as synced. They must be at that offset in
    /// the end.
    private void onSyncAcknowledged(int group, long offset, List<Long> commands) {
        for (int i = 0; i < commands.size(); i++) {
            groups.get(group).promised.put(place(offset, i), commands.get(i));
        }
    }

    /// Records that a sole voter acknowledged commands as applied and in the page cache. They must
    /// be at that offset in the end, unless there is a power cut.
    void onMemoryAcknowledged(int group, long offset, List<Long> commands) {
        counts.remembered += commands.size();
        onSyncAcknowledged(group, offset, commands);
    }

    /// Records a power cut of a sole voter. The entries applied from `offset` on were not synced,
    /// and may be lost and replaced by others.
    void onUnsyncedLost(int group, long offset) {
        GroupModel truth = groups.get(group);
        require(
                truth.acknowledged < offset,
                "group %d: offset %d was acknowledged and is not synced",
                group,
                truth.acknowledged);
        long first = place(offset, 0);
        truth.promised.keySet().removeIf(place -> place >= first);
        truth.log.entrySet().removeIf(known -> known.getKey() >= first);
        truth.places.values().removeIf(place -> place >= first);
    }

    void requireAcknowledgedWrites(int group) {
        GroupModel truth = groups.get(group);
        truth.promised.forEach(
                (place, command) -> {
                    Applied known = truth.log.get(place);
                    require(
                            known != null && known.command == command,
                            "group %d: offset %d was synced and holds something else",
                            group,
                            offset(place));
                });
    }

    /// Records that a client's commands were rejected. They must never be in the log.
    void onRejected(int group, List<Long> commands) {
        if (commandsRepeat) {
            return;
        }
        GroupModel truth = groups.get(group);
        for (long command : commands) {
            Long before = truth.places.putIfAbsent(command, -1L);
            require(
                    before == null,
                    "group %d: a command was refused and stands at offset %d",
                    group,
                    before == null ? 0 : offset(before));
        }
    }

    /// Returns the last offset that was acknowledged to any client as applied.
    long acknowledged(int group) {
        return groups.get(group).acknowledged;
    }

    /// Checks that a read, requested after `floor` was acknowledged, is not stale. It was served
    /// from the state at `published`.
    void onReadServed(int node, int group, long floor, long published) {
        counts.readsServed++;
        require(
                published >= floor,
                "group %d: node %d served a read at offset %d, offset %d was acknowledged before it was asked",
                group,
                node,
                published,
                floor);
    }

    void snapshot(int group, OffsetAndEpoch id, List<Object> state) {
        counts.snapshots++;
        List<Object> known = groups.get(group).snapshots.putIfAbsent(id, state);
        require(
                known == null || !snapshotsAreIdentical || known.equals(state),
                "group %d: two members' snapshots at offset %d differ",
                group,
                id.offset());
    }

    private record Applied(int node, long command, long digest) {}

    private static final class GroupModel {
        final Map<Integer, Integer> leaders = new HashMap<>();
        final Map<Long, Applied> log = new HashMap<>();
        final Map<Long, Long> places = new HashMap<>();
        final Map<Long, Long> promised = new HashMap<>();
        final Map<OffsetAndEpoch, List<Object>> snapshots = new HashMap<>();
        long acknowledged = -1;

        /// The latest timestamp of any leader, and the time at which it was issued.
        long stampedMs;

        long stampedNanos;
    }
}
