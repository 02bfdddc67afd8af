package io.mainstay.kernel.recovery;

import io.mainstay.common.Check;
import io.mainstay.kernel.cluster.ClusterMembers;
import io.mainstay.kernel.cluster.MembersMachine;
import io.mainstay.kernel.cluster.Placement;
import io.mainstay.kernel.cluster.PlacementMachine;
import io.mainstay.kernel.directory.NodeIdentity;
import io.mainstay.kernel.domain.RecoveryCheck;
import io.mainstay.kernel.group.GroupInfo;
import io.mainstay.kernel.group.GroupKind;
import io.mainstay.kernel.group.LogEntryCodec;
import io.mainstay.kernel.group.Proposal;
import io.mainstay.kernel.group.engine.DirectoryUpgrade;
import io.mainstay.kernel.group.engine.GroupStorage;
import io.mainstay.kernel.group.engine.GroupWiring;
import io.mainstay.kernel.group.engine.InitialVoters;
import io.mainstay.kernel.group.engine.RestoredTerm;
import io.mainstay.kernel.group.log.BatchRef;
import io.mainstay.kernel.group.log.JournalRaftLog;
import io.mainstay.kernel.group.log.ReplayDispatcher;
import io.mainstay.kernel.group.segment.SegmentDirectory;
import io.mainstay.kernel.group.segment.SegmentStores;
import io.mainstay.kernel.group.snapshot.SnapshotStore;
import io.mainstay.kernel.group.transport.PeerLink;
import io.mainstay.kernel.journal.Journal;
import io.mainstay.kernel.placement.DataGroups;
import io.mainstay.kernel.placement.DataGroupsMachine;
import io.mainstay.platform.Platform;

import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.server.common.OffsetAndEpoch;

import java.io.IOException;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/// Turns the data directory of any node into a new cluster with that node as the sole voter. Used
/// after the permanent loss of a majority, or on a copy of a data directory.
///
/// ```
/// identity   gets a new cluster id, so that nodes of the old cluster reject this one
/// journal    each group's log gets a control record with the new voter set, and a
///            RestoredTerm; a data group without a replica here starts empty
/// ```
/// A crash between the steps leaves a node that waits forever for the old voters; running the
/// procedure again completes it. Entries that only this replica had received become committed.
public final class ForceNewCluster {

    private final Platform platform;
    private final Journal journal;
    private final SegmentStores segments;
    private final NodeIdentity identity;
    private final GroupWiring wiring = new GroupWiring(PeerLink.NONE);
    private final Map<Integer, GroupStorage> storageByGroup = new TreeMap<>();

    private ForceNewCluster(Platform platform, Journal journal) throws IOException {
        this.platform = platform;
        this.journal = journal;
        this.segments = new SegmentStores(platform.disk(), NodeIdentity::markSealedSegments);
        this.identity = NodeIdentity.read(platform.disk());
        Map<Integer, Journal.ReplayHandler> replays = new HashMap<>();
        for (GroupInfo group : identity.groups(false)) {
            if (!(group.isData() && identity.dataResetPending())) {
                replays.put(group.id(), open(group.id()).replay());
            }
        }
        journal.replay(new ReplayDispatcher(replays));
    }

    private GroupStorage open(int group) throws IOException {
        GroupStorage storage =
                GroupStorage.open(
                        group,
                        identity.nodeId(),
                        identity.bootstraps(group),
                        platform,
                        journal,
                        wiring.newPayloadCache(),
                        segments,
                        wiring);
        storageByGroup.put(group, storage);
        return storage;
    }

    /// The extent of one raft group's log in a data directory.
    ///
    /// @param term the term of the last entry
    /// @param end the end offset of the log
    /// @param timeMs the timestamp of the last entry in Unix milliseconds, or 0 if there is none
    public record GroupSummary(int term, long end, long timeMs) {
        /// Raft's order: the greatest log has every committed entry that any of the others has.
        public static final Comparator<GroupSummary> UP_TO_DATE =
                Comparator.comparingInt(GroupSummary::term).thenComparingLong(GroupSummary::end);
    }

    /// The content of a data directory.
    ///
    /// @param logs by group id; without node-local groups, and replicas that have received nothing
    /// @param dataGroups the cluster's data groups, according to this replica of `meta`
    public record Inventory(
            NodeIdentity identity, Map<Integer, GroupSummary> logs, DataGroups dataGroups) {}

    /// See [#run] for the parameters.
    public static Inventory inspect(Platform platform, Journal journal, int dataGroups)
            throws IOException {
        ForceNewCluster directory = new ForceNewCluster(platform, journal);
        Map<Integer, GroupSummary> logs = new TreeMap<>();
        for (GroupStorage group : directory.storageByGroup.values()) {
            JournalRaftLog log = group.log();
            OffsetAndEpoch end =
                    group.snapshots()
                            .latest()
                            .filter(snapshot -> !log.coversSnapshot(snapshot))
                            .orElse(
                                    new OffsetAndEpoch(
                                            log.endOffset().offset(), log.lastFetchedEpoch()));
            if (end.offset() > 0) {
                logs.put(
                        group.id(),
                        new GroupSummary(
                                end.epoch(), end.offset(), directory.lastEntryTimeMs(group)));
            }
        }
        return new Inventory(directory.identity, logs, directory.readMeta(dataGroups).groups());
    }

    /// Passes the directory's replicas of some groups to the checks.
    public static void check(
            Platform platform, Journal journal, Set<Integer> groups, List<RecoveryCheck> checks)
            throws IOException {
        for (GroupStorage group : new ForceNewCluster(platform, journal).storageByGroup.values()) {
            if (groups.contains(group.id())) {
                for (RecoveryCheck check : checks) {
                    check.inspect(
                            GroupInfo.of(group.id()),
                            machine -> {
                                DirectoryUpgrade.replayInto(journal, group, List.of(machine));
                                machine.publish(group.log().endOffset().offset());
                            });
                }
            }
        }
    }

    /// The kernel's state at the end of the log of `meta`.
    record MetaState(DataGroups groups, ClusterMembers members) {}

    /// See [#run] for the parameters.
    static MetaState readMeta(Platform platform, Journal journal, int dataGroups)
            throws IOException {
        return new ForceNewCluster(platform, journal).readMeta(dataGroups);
    }

    private MetaState readMeta(int defaultCount) throws IOException {
        int count = identity.dataGroups() > 0 ? identity.dataGroups() : defaultCount;
        PlacementMachine placement =
                new PlacementMachine(
                        Placement.initial(count, Math.max(1, identity.serviceGroups())));
        DataGroupsMachine groups =
                new DataGroupsMachine(() -> placement.applied().queues().groups());
        MembersMachine members = new MembersMachine();
        members.setDataGroups(groups::applied);
        DirectoryUpgrade.replayInto(journal, meta(), List.of(placement, members, groups));
        members.publish(0);
        return new MetaState(groups.applied(), members.members());
    }

    /// Rewrites the data directory, which then hosts exactly the active data groups. Durable on return.
    ///
    /// @param journal the freshly opened journal of a stopped node; the caller closes it
    /// @param dataGroups the number of data groups, if neither the directory nor `meta` records it
    public static void run(Platform platform, Journal journal, int dataGroups) throws IOException {
        run(platform, journal, dataGroups, Set.of());
    }

    /// @param remote the placed groups that other nodes of the new cluster host
    static void run(Platform platform, Journal journal, int dataGroups, Set<Integer> remote)
            throws IOException {
        ForceNewCluster directory = new ForceNewCluster(platform, journal);
        DataGroups groups = directory.readMeta(dataGroups).groups();
        List<Integer> hosted = groups.ids().stream().filter(id -> !remote.contains(id)).toList();
        for (int id : hosted) {
            if (!directory.storageByGroup.containsKey(id)) {
                // The journal may have records of an earlier replica.
                SnapshotStore.deleteAll(platform.disk(), id);
                directory.segments.delete(id);
                directory.open(id).log().resetToSnapshot(SnapshotStore.INITIAL);
            }
        }
        journal.flush();
        journal.sync();
        directory.discardFetchedPayloads();
        NodeIdentity newIdentity =
                directory
                        .identity
                        .hosting(groups.initialCount(), hosted)
                        .withNewClusterId(platform);
        newIdentity.write(platform.disk());
        for (GroupStorage group : directory.storageByGroup.values()) {
            directory.makeSoleVoter(group, newIdentity);
        }
        journal.flush();
        journal.sync();
    }

    /// Like [#run], for the directory of a node that had no peers.
    public static void runStandalone(Platform platform, Journal journal) throws IOException {
        NodeIdentity identity = NodeIdentity.read(platform.disk());
        // The formats that need an upgrade have no topics, and lack some of today's groups.
        if (!DirectoryUpgrade.isRequired(identity)) {
            ForceNewCluster directory = new ForceNewCluster(platform, journal);
            directory.storageByGroup.values().forEach(directory::raiseTerm);
            journal.flush();
            journal.sync();
        }
        identity.withNewClusterId(platform).write(platform.disk());
    }

    private void raiseTerm(GroupStorage group) {
        group.raiseTerm(RestoredTerm.at(platform.clock().wallMs()));
    }

    /// Makes the directory's node the sole voter of its placed groups only. Durable on return.
    static void takeOverPlacedGroups(Platform platform, Journal journal) throws IOException {
        ForceNewCluster directory = new ForceNewCluster(platform, journal);
        directory.discardFetchedPayloads();
        for (GroupStorage group : directory.storageByGroup.values()) {
            if (GroupKind.isPlacedGroup(group.id())) {
                directory.makeSoleVoter(group, directory.identity);
            }
        }
        journal.flush();
        journal.sync();
    }

    /// Appends an entry to the log of `meta`, which a later [#run] commits. Durable on return.
    public static void appendToMeta(Platform platform, Journal journal, Proposal entry)
            throws IOException {
        ForceNewCluster directory = new ForceNewCluster(platform, journal);
        GroupStorage meta = directory.meta();
        JournalRaftLog log = meta.log();
        log.truncateToLatestSnapshot();
        long timeMs = directory.lastEntryTimeMs(meta);
        int term = log.lastFetchedEpoch();
        log.appendAsLeader(
                MemoryRecords.withRecords(
                        log.endOffset().offset(),
                        Compression.NONE,
                        term,
                        new SimpleRecord(timeMs, null, entry.toEntry(timeMs))),
                term);
        journal.flush();
        journal.sync();
    }

    private GroupStorage meta() {
        return Check.present(storageByGroup.get(GroupKind.META.id(1)), "the storage of meta");
    }

    /// Discards the payloads that were fetched for a snapshot that was never installed.
    private void discardFetchedPayloads() throws IOException {
        for (GroupStorage group : storageByGroup.values()) {
            if (group.payloads().segments().sealedEnd() > 0) {
                SnapshotStore snapshots = group.snapshots();
                // Verifies the checksum: a wrong address would discard live payloads.
                long end =
                        snapshots
                                .readState(snapshots.latestFor(group.log().startOffset()), _ -> {})
                                .entryBytes();
                new SegmentDirectory(platform.disk(), group.id()).truncate(end);
            }
        }
    }

    private void makeSoleVoter(GroupStorage group, NodeIdentity self) throws IOException {
        InitialVoters soleVoter = InitialVoters.soleVoter(self);
        raiseTerm(group);
        JournalRaftLog log = group.log();
        log.truncateToLatestSnapshot();
        long end = log.endOffset().offset();
        if (end == 0 && !self.bootstraps(group.id())) {
            // Its initial snapshot is missing, or names the old voters.
            SnapshotStore.deleteAll(platform.disk(), group.id());
            group.writeInitialSnapshot(SnapshotStore.INITIAL, soleVoter);
            return;
        }
        if (end == 0) {
            // This replica has received nothing, so the group is bootstrapped at the next start.
            return;
        }
        group.appendVoters(soleVoter, platform.clock().wallMs());
    }

    private long lastEntryTimeMs(GroupStorage group) throws IOException {
        JournalRaftLog log = group.log();
        for (BatchRef ref = log.batchContaining(log.endOffset().offset() - 1);
                ref != null;
                ref = log.batchContaining(ref.baseOffset - 1)) {
            if (!ref.control) {
                long timeMs = 0;
                for (RecordBatch batch : ref.records(journal).batches()) {
                    for (Record record : batch) {
                        timeMs =
                                LogEntryCodec.timeMs(
                                        Check.present(record.value(), "a log entry is empty"));
                    }
                }
                return timeMs;
            }
        }
        Optional<OffsetAndEpoch> snapshot = group.snapshots().latest();
        return snapshot.isEmpty()
                ? 0
                : group.snapshots().readState(snapshot.get(), _ -> {}).timeMs();
    }
}
