package io.mainstay.kernel.group.payload;

import io.mainstay.common.Check;
import io.mainstay.kernel.group.StateMachine;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/// One relocation of payloads from the start of the journal to its end: a group's oldest records,
/// their live payloads, and the blocks that replace them. It lets old segments be deleted. A
/// payload is *live* while a state machine needs it. Each block is valid by itself, whether or not
/// the others become durable. One thread at a time, see [PayloadRelocator].
public final class PayloadRelocation {

    /// Max payload bytes to copy in one relocation.
    private static final long MAX_BYTES = 4 << 20;

    final PayloadOwner group;
    final JournalPayloadStore payloads;
    private final List<PayloadRecord> records;
    private final LivePayloads live;
    private final long livenessOffset;
    private final List<PayloadBlock.Builder> built = new ArrayList<>();
    private final List<PayloadBlock> written = new ArrayList<>();

    /// Bytes of the released records, and of the new blocks.
    private long releasedBytes;

    private long copiedBytes;
    private volatile boolean finished;

    /// @param records in address and journal order, with no other record of the group between them
    public PayloadRelocation(
            PayloadOwner group,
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

    /// Copies the live payloads into blocks. A block has at most `blockBytes`, unless a single
    /// source record has more.
    ///
    /// @throws IOException if a record is unreadable or lacks a live payload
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

    /// Marks the relocation as finished: it will write no more blocks.
    void finish() {
        finished = true;
    }

    boolean isFinished() {
        return finished;
    }

    /// Drops an empty block: trailing records without live payloads are left to the next
    /// relocation.
    private void addIfNotEmpty(PayloadBlock.Builder block) {
        if (!block.isEmpty()) {
            built.add(block);
            copiedBytes += block.bytes();
        }
    }

    /// Whether the net gain is at least the bytes written, in which case the relocation may use the
    /// disk reserve.
    boolean freesSpace() {
        return releasedBytes >= 2 * copiedBytes;
    }

    /// Returns the bytes of the released records.
    long releasedBytes() {
        return releasedBytes;
    }

    /// Returns the bytes of the new blocks.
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
        written.add(
                new PayloadBlock(
                        block.start(), block.end(), recordEnd, block.bytes(), livenessOffset));
    }

    List<PayloadBlock> written() {
        return written;
    }

    long writtenUpTo() {
        Check.that(!written.isEmpty(), "the relocation has written no block");
        return written.getLast().recordEnd();
    }
}
