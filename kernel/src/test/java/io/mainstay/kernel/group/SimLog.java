package io.mainstay.kernel.group;

import io.mainstay.kernel.group.log.JournalRaftLog;
import io.mainstay.kernel.group.snapshot.SnapshotStore;
import io.mainstay.kernel.journal.Journal;

import org.apache.kafka.common.record.internal.Records;
import org.apache.kafka.raft.Isolation;
import org.apache.kafka.raft.LogAppendInfo;
import org.apache.kafka.raft.LogFetchInfo;
import org.apache.kafka.raft.RaftLog;
import org.apache.kafka.server.common.OffsetAndEpoch;
import org.apache.kafka.snapshot.RawSnapshotWriter;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// A raft log that reports its snapshots to the checker: the same snapshot must have the same state
/// on every replica.
class SimLog extends JournalRaftLog implements RaftLog {

    private final int group;
    private final SnapshotStore snapshots;
    private final SimChecker checker;

    /// Runs when the group has installed another replica's snapshot.
    Runnable onSnapshotInstalled = () -> {};

    FaultInjector faultInjector = new FaultInjector(() -> {});

    SimLog(int group, Journal journal, SnapshotStore snapshots, SimChecker checker) {
        super(group, journal, snapshots);
        this.group = group;
        this.snapshots = snapshots;
        this.checker = checker;
    }

    @Override
    public Optional<RawSnapshotWriter> createNewSnapshot(OffsetAndEpoch id) {
        Optional<RawSnapshotWriter> writer = super.createNewSnapshot(id);
        if (writer.isPresent()) {
            try {
                List<Object> content = new ArrayList<>();
                content.add(snapshots.readState(id, machines -> content.add(machines.rest())));
                checker.snapshot(group, id, content);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
        return writer;
    }

    @Override
    public LogAppendInfo appendAsLeader(Records records, int epoch) {
        faultInjector.throwIfArmed(FaultInjector.Part.APPEND);
        LogAppendInfo appended = super.appendAsLeader(records, epoch);
        faultInjector.throwIfArmed(FaultInjector.Part.APPENDED);
        return appended;
    }

    @Override
    public LogAppendInfo appendAsFollower(Records records, int epoch) {
        faultInjector.throwIfArmed(FaultInjector.Part.APPEND);
        LogAppendInfo appended = super.appendAsFollower(records, epoch);
        faultInjector.throwIfArmed(FaultInjector.Part.APPENDED);
        return appended;
    }

    @Override
    public LogFetchInfo read(long start, Isolation isolation, int maxBytes) {
        faultInjector.throwIfArmed(FaultInjector.Part.READ);
        return super.read(start, isolation, maxBytes);
    }

    @Override
    public void onReplayFinished() {
        SimChecker.require(
                isEmpty() || batchContaining(startOffset()) != null,
                "group %d: the journal has lost the record of the log's start",
                group);
        super.onReplayFinished();
    }

    @Override
    public void truncateTo(long offset) {
        if (offset < endOffset().offset()) {
            checker.counts.truncations++;
        }
        super.truncateTo(offset);
    }

    @Override
    public boolean truncateToLatestSnapshot() {
        boolean installed = super.truncateToLatestSnapshot();
        if (installed) {
            checker.counts.installs++;
            onSnapshotInstalled.run();
        }
        return installed;
    }
}
