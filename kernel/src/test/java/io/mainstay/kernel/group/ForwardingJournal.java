package io.mainstay.kernel.group;

import io.mainstay.common.LatencyHistogram;
import io.mainstay.kernel.journal.Journal;
import io.mainstay.kernel.journal.JournalStats;
import io.mainstay.kernel.journal.RecordType;
import io.mainstay.kernel.journal.UncheckedRange;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.ByteBuffer;

/// Delegates to another journal, so that a planted bug can override single methods.
class ForwardingJournal implements Journal {

    private final Journal journal;

    ForwardingJournal(Journal journal) {
        this.journal = journal;
    }

    @Override
    public long append(
            RecordType type,
            int group,
            long baseOffset,
            long lastOffset,
            int epoch,
            ByteBuffer payload,
            boolean fromReserve) {
        return journal.append(type, group, baseOffset, lastOffset, epoch, payload, fromReserve);
    }

    @Override
    public long end() {
        return journal.end();
    }

    @Override
    public long synced() {
        return journal.synced();
    }

    @Override
    public long sync() throws IOException {
        return journal.sync();
    }

    @Override
    public void flush() {
        journal.flush();
    }

    @Override
    public void read(long recordEnd, ByteBuffer target) throws IOException {
        journal.read(recordEnd, target);
    }

    @Override
    public boolean linkSegment(long sequence, String name) throws IOException {
        return journal.linkSegment(sequence, name);
    }

    @Override
    public boolean deleteSpare() throws IOException {
        return journal.deleteSpare();
    }

    @Override
    public @Nullable UncheckedRange payloadRange(
            long recordEnd, int payloadBytes, int from, int bytes) {
        return journal.payloadRange(recordEnd, payloadBytes, from, bytes);
    }

    @Override
    public void release(int group, long position) {
        journal.release(group, position);
    }

    @Override
    public void replay(ReplayHandler replay) throws IOException {
        journal.replay(replay);
    }

    @Override
    public long firstNeededPosition(int group) {
        return journal.firstNeededPosition(group);
    }

    @Override
    public void replay(int group, long from, long to, ReplayHandler replay) throws IOException {
        journal.replay(group, from, to, replay);
    }

    @Override
    public void replay(long to, ReplayHandler replay) throws IOException {
        journal.replay(to, replay);
    }

    @Override
    public void enableAsyncPreallocation(Runnable due) {
        journal.enableAsyncPreallocation(due);
    }

    @Override
    public void preallocate() {
        journal.preallocate();
    }

    @Override
    public void retainSegments(boolean kept) {
        journal.retainSegments(kept);
    }

    @Override
    public void close() throws IOException {
        journal.close();
    }

    @Override
    public boolean hasFailed() {
        return journal.hasFailed();
    }

    @Override
    public void checkFreeSpace() {
        journal.checkFreeSpace();
    }

    @Override
    public boolean isFull() {
        return journal.isFull();
    }

    @Override
    public boolean isLow() {
        return journal.isLow();
    }

    @Override
    public JournalStats stats() {
        return journal.stats();
    }

    @Override
    public LatencyHistogram syncLatency() {
        return journal.syncLatency();
    }

    @Override
    public long endOf(int group) {
        return journal.endOf(group);
    }

    @Override
    public boolean hasReleasedSegments() {
        return journal.hasReleasedSegments();
    }

    @Override
    public boolean hasRoomToReplicate(int bytes) {
        return journal.hasRoomToReplicate(bytes);
    }

    @Override
    public boolean isExhausted() {
        return journal.isExhausted();
    }

    @Override
    public boolean hasRoomToRelease(long retainedBytes) {
        return journal.hasRoomToRelease(retainedBytes);
    }
}
