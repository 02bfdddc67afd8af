package io.mainstay.kernel.group.segment;

/// The description of an immutable file of payloads, see [SegmentIndex].
///
/// @param number names the file; unique within a replica
/// @param storageClass see [io.mainstay.kernel.group.StateMachine.PayloadSink#setStorageClass]
/// @param start the address of the first payload
/// @param end the address after the last valid payload
/// @param count the number of payloads in the file
/// @param bytes the size of the payloads and their index
/// @param journalSegment the sequence number of the journal segment that the file is a hard link
///     to, or [#COPIED]
public record SealedSegment(
        long number,
        long storageClass,
        long start,
        long end,
        int count,
        long bytes,
        long journalSegment) {
    /// Marks a segment whose payloads were copied into a file of their own.
    public static final long COPIED = 0;

    public boolean isLinked() {
        return journalSegment != COPIED;
    }

    long payloadBytes() {
        return bytes - (long) count * SegmentIndex.ENTRY_BYTES - SegmentIndex.FOOTER_BYTES;
    }

    SealedSegment asCopied() {
        return new SealedSegment(number, storageClass, start, end, count, bytes, COPIED);
    }

    SealedSegment truncatedTo(long address) {
        return new SealedSegment(
                number, storageClass, start, Math.min(end, address), count, bytes, journalSegment);
    }
}
