package io.mainstay.kernel.group.log;

import io.mainstay.kernel.journal.Journal;
import io.mainstay.kernel.journal.RecordType;

import java.nio.ByteBuffer;
import java.util.Map;
import java.util.TreeSet;

/// Dispatches the records of a journal replay to their raft groups. Skips groups that no longer
/// have a replica on this node.
public final class ReplayDispatcher implements Journal.ReplayHandler {

    private final Map<Integer, Journal.ReplayHandler> replays;
    private final TreeSet<Integer> unhostedGroups = new TreeSet<>();

    /// @param replays the handlers by group id
    public ReplayDispatcher(Map<Integer, Journal.ReplayHandler> replays) {
        this.replays = replays;
    }

    /// Returns the groups that have records in the journal but no replica on this node.
    public TreeSet<Integer> unhostedGroups() {
        return unhostedGroups;
    }

    @Override
    public void onRecord(
            RecordType type,
            int group,
            long baseOffset,
            long lastOffset,
            int epoch,
            long recordEnd,
            ByteBuffer payload) {
        Journal.ReplayHandler replay = replays.get(group);
        if (replay != null) {
            replay.onRecord(type, group, baseOffset, lastOffset, epoch, recordEnd, payload);
        } else {
            unhostedGroups.add(group);
        }
    }

    @Override
    public boolean onCorruptRecord(
            RecordType type,
            int group,
            long baseOffset,
            long lastOffset,
            int epoch,
            long recordEnd,
            ByteBuffer payload) {
        Journal.ReplayHandler replay = replays.get(group);
        if (replay == null) {
            unhostedGroups.add(group);
            return true;
        }
        return replay.onCorruptRecord(
                type, group, baseOffset, lastOffset, epoch, recordEnd, payload);
    }
}
