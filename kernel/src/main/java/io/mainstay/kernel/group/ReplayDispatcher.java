package io.mainstay.kernel.group;

import io.mainstay.kernel.journal.Journal;
import io.mainstay.kernel.journal.RecordType;

import java.nio.ByteBuffer;
import java.util.Map;
import java.util.TreeSet;

/// The replay of a node: each group takes its own records. Groups that have no member here any more are passed over.
final class ReplayDispatcher implements Journal.ReplayHandler {

    private final Map<Integer, Journal.ReplayHandler> replays;
    private final TreeSet<Integer> unhostedGroups = new TreeSet<>();

    /// @param replays by group
    ReplayDispatcher(Map<Integer, Journal.ReplayHandler> replays) {
        this.replays = replays;
    }

    /// Groups without a member here that have records in the journal.
    TreeSet<Integer> unhostedGroups() {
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
        return replay.onCorruptRecord(type, group, baseOffset, lastOffset, epoch, recordEnd, payload);
    }
}
