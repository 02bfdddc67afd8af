package io.mainstay.kernel.directory;

import io.mainstay.common.Check;
import io.mainstay.kernel.group.GroupInfo;
import io.mainstay.kernel.group.engine.GroupStorage;
import io.mainstay.kernel.group.engine.GroupWiring;
import io.mainstay.kernel.group.engine.InitialVoters;
import io.mainstay.kernel.group.log.BatchRef;
import io.mainstay.kernel.group.log.JournalRaftLog;
import io.mainstay.kernel.group.log.LogEntryCodec;
import io.mainstay.kernel.group.log.ReplayDispatcher;
import io.mainstay.kernel.group.transport.PeerLink;
import io.mainstay.kernel.journal.Journal;
import io.mainstay.platform.Platform;

import org.apache.kafka.common.message.VotersRecord;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.server.common.OffsetAndEpoch;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// Turns the data directory of any node into a new cluster with that node as the sole voter. Used
/// after the permanent loss of a majority, or on a copy of a data directory.
///
/// ```
/// identity   gets a new cluster id, so that nodes of the old cluster reject this one
/// journal    each group's log gets a control record with the new voter set
/// ```
/// A crash between the steps leaves a node that waits forever for the old voters; running the
/// procedure again completes it. Entries that only this replica had received become committed.
public final class ForceNewCluster {

    private static final int VOTERS_BYTES = 4 << 10;

    private final Platform platform;
    private final Journal journal;
    private final NodeIdentity identity;
    private final Map<Integer, GroupStorage> storageByGroup = new TreeMap<>();

    private ForceNewCluster(Platform platform, Journal journal) throws IOException {
        this.platform = platform;
        this.journal = journal;
        this.identity = NodeIdentity.read(platform.disk());
        GroupWiring wiring = new GroupWiring(PeerLink.NONE);
        Map<Integer, Journal.ReplayHandler> replays = new HashMap<>();
        for (GroupInfo group : identity.groups(false)) {
            GroupStorage storage =
                    GroupStorage.open(
                            group.id(),
                            identity.nodeId(),
                            identity.bootstraps(group.id()),
                            platform,
                            journal,
                            wiring.newPayloadCache(),
                            wiring);
            storageByGroup.put(group.id(), storage);
            replays.put(group.id(), storage.replay());
        }
        journal.replay(new ReplayDispatcher(replays));
    }

    /// The extent of one raft group's log in a data directory.
    ///
    /// @param end the end offset of the log; among replicas, the one with the highest has the most
    ///     data
    /// @param timeMs the timestamp of the last entry in Unix milliseconds, or 0 if there is none
    public record GroupSummary(String group, long end, long timeMs) {}

    /// @param journal the freshly opened journal of a stopped node
    public static List<GroupSummary> inspect(Platform platform, Journal journal)
            throws IOException {
        ForceNewCluster directory = new ForceNewCluster(platform, journal);
        List<GroupSummary> all = new ArrayList<>();
        for (GroupStorage group : directory.storageByGroup.values()) {
            all.add(
                    new GroupSummary(
                            GroupInfo.of(group.id()).name(),
                            group.log().endOffset().offset(),
                            directory.lastEntryTimeMs(group)));
        }
        return all;
    }

    /// Rewrites the data directory. Durable on return.
    ///
    /// @param journal the freshly opened journal of a stopped node; the caller closes it
    /// @param dataGroups the number of data groups to create if the directory has none
    public static void run(Platform platform, Journal journal, int dataGroups) throws IOException {
        ForceNewCluster directory = new ForceNewCluster(platform, journal);
        NodeIdentity newIdentity = directory.identity.withNewClusterId(platform, dataGroups);
        newIdentity.write(platform.disk());
        InitialVoters soleVoter = InitialVoters.soleVoter(newIdentity);
        directory
                .storageByGroup
                .values()
                .forEach(group -> directory.makeSoleVoter(group, soleVoter));
        journal.flush();
        journal.sync();
    }

    private void makeSoleVoter(GroupStorage group, InitialVoters soleVoter) {
        JournalRaftLog log = group.log();
        log.truncateToLatestSnapshot();
        long end = log.endOffset().offset();
        if (end == 0) {
            // This replica has received nothing, so the group is bootstrapped at the next start.
            return;
        }
        int term = log.lastFetchedEpoch() + 1;
        VotersRecord voters = soleVoter.toVoterSet().toVotersRecord((short) 0);
        log.appendAsLeader(
                MemoryRecords.withVotersRecord(
                        end,
                        platform.clock().wallMs(),
                        term,
                        ByteBuffer.allocate(VOTERS_BYTES),
                        voters),
                term);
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
        return snapshot.isEmpty() ? 0 : group.snapshots().readState(snapshot.get()).timeMs();
    }
}
