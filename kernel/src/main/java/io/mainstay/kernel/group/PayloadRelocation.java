package io.mainstay.kernel.group;

import io.mainstay.common.Check;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/// One move of bodies from the front of the journal to its end: the oldest records of a group, what
/// is needed of them, and the blocks that take their place. Each block stands for itself: it is
/// right whether the others became durable or not. One thread at a time, see [PayloadRelocator].
final class PayloadRelocation {

    /// Bodies that are copied in one move.
    private static final long MAX_BYTES = 4 << 20;

    final LocalGroup group;
    final JournalPayloadStore payloads;
    private final List<PayloadRecord> records;
    private final LivePayloads live;
    private final long livenessOffset;
    private final List<PayloadBlock.Builder> built = new ArrayList<>();
    private final List<PayloadBlock> written = new ArrayList<>();

    /// Bytes of the records that are given up, and of the blocks.
    private long releasedBytes;

    private long copiedBytes;
    private volatile boolean finished;

    /// @param records records in order of address and of position, with no other of the group
    ///     between them
    PayloadRelocation(
            LocalGroup group,
            JournalPayloadStore payloads,
            List<PayloadRecord> records,
            LivePayloads live,
            long livenessOffset) {
        this.group = group;
        this.payloads = payloads;
        this.records = records;
        this.live = live;
        this.livenessOffset = livenessOffset;
    }

    /// Copies what is needed into blocks of about `blockBytes`, never more than that or than one of the records has.
    ///
    /// @throws IOException if a record cannot be read, or does not have what is needed of it
    void read(int blockBytes) throws IOException {
        PayloadBlock.Builder block = new PayloadBlock.Builder(records.getFirst().start());
        int next = 0;
        for (PayloadRecord journalRecord : records) {
            if (copiedBytes + block.bytes() >= MAX_BYTES) {
                break;
            }
            int first = next;
            long bytes = 0;
            while (next < live.count() && live.address(next) < journalRecord.end()) {
                bytes += live.bytes(next) + StateMachine.PAYLOAD_OVERHEAD_BYTES;
                next++;
            }
            if (!block.isEmpty() && block.bytes() + bytes > blockBytes) {
                addIfNotEmpty(block);
                block = new PayloadBlock.Builder(journalRecord.start());
            }
            copy(journalRecord, first, next, block);
            block.extendTo(journalRecord.end());
            releasedBytes += journalRecord.dataBytes();
        }
        addIfNotEmpty(block);
    }

    private void copy(PayloadRecord journalRecord, int first, int end, PayloadBlock.Builder block)
            throws IOException {
        if (first == end) {
            return;
        }
        if (live.address(first) < journalRecord.start()) {
            throw new IOException("no payload at address " + live.address(first));
        }
        PayloadRecord.Content content = payloads.load(journalRecord);
        for (int i = first; i < end; i++) {
            block.add(live.address(i), content.slice(live.address(i), live.bytes(i)));
        }
    }

    /// Nothing comes of it any more that is not there.
    void finish() {
        finished = true;
    }

    boolean isFinished() {
        return finished;
    }

    /// Records at the end that nothing is needed of are the next move's.
    private void addIfNotEmpty(PayloadBlock.Builder block) {
        if (!block.isEmpty()) {
            built.add(block);
            copiedBytes += block.bytes();
        }
    }

    /// Whether it frees at least as much as it takes: then it may use the disk's reserve.
    boolean freesSpace() {
        return releasedBytes >= 2 * copiedBytes;
    }

    /// Bytes of the records that are given up.
    long releasedBytes() {
        return releasedBytes;
    }

    /// Bytes of the blocks.
    long copiedBytes() {
        return copiedBytes;
    }

    List<PayloadBlock.Builder> built() {
        return built;
    }

    ByteBuffer encode(PayloadBlock.Builder block) {
        return block.encode(livenessOffset);
    }

    void written(PayloadBlock.Builder block, long recordEnd) {
        written.add(new PayloadBlock(block.start(), block.end(), recordEnd, block.bytes(), livenessOffset));
    }

    List<PayloadBlock> written() {
        return written;
    }

    long writtenUpTo() {
        Check.that(!written.isEmpty(), "the relocation has written no block");
        return written.getLast().recordEnd();
    }
}
