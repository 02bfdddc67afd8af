package io.mainstay.kernel.group;

import io.mainstay.common.Check;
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

/// Makes the data directory of any member one of a new cluster, in which it alone votes: after a majority was lost for good, or from a copy.
///
/// ```
/// identity   gets another cluster id: no other node takes this one for its own any more
/// journal    each group's log gets one more entry of the raft engine, which says who votes
/// ```
/// A crash in between leaves a node that waits for the others in vain; run again it comes to its end. What only this member had heard of counts from here on.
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

    /// What a data directory has of one raft group.
    ///
    /// @param end of its log: what of several members reaches furthest has most
    /// @param timeMs of its last entry, in Unix milliseconds; 0 if it has none
    public record GroupSummary(String group, long end, long timeMs) {}

    /// @param journal just opened, of a node that does not run
    public static List<GroupSummary> inspect(Platform platform, Journal journal) throws IOException {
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

    /// Durable on return.
    ///
    /// @param journal just opened, of a node that does not run; it is the caller's to close
    /// @param dataGroups of a directory that has none
    public static void run(Platform platform, Journal journal, int dataGroups) throws IOException {
        ForceNewCluster directory = new ForceNewCluster(platform, journal);
        NodeIdentity newIdentity = directory.identity.withNewClusterId(platform, dataGroups);
        newIdentity.write(platform.disk());
        InitialVoters soleVoter = InitialVoters.soleVoter(newIdentity);
        directory.storageByGroup.values().forEach(group -> directory.makeSoleVoter(group, soleVoter));
        journal.flush();
        journal.sync();
    }

    private void makeSoleVoter(GroupStorage group, InitialVoters soleVoter) {
        JournalRaftLog log = group.log();
        log.truncateToLatestSnapshot();
        long end = log.endOffset().offset();
        if (end == 0) {
            // Nothing of it has come here: it begins with the next start.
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
                        timeMs = LogEntryCodec.timeMs(Check.present(record.value(), "a log entry is empty"));
                    }
                }
                return timeMs;
            }
        }
        Optional<OffsetAndEpoch> snapshot = group.snapshots().latest();
        return snapshot.isEmpty() ? 0 : group.snapshots().readState(snapshot.get()).timeMs();
    }
}
