package io.mainstay.kernel.group.segment;

/// The description of an immutable file of payloads, see [SegmentIndex].
///
/// @param number names the file; unique within a replica
/// @param storageClass see [io.mainstay.kernel.group.StateMachine.PayloadSink#setStorageClass]
/// @param start the address of the first payload
/// @param end the address after the last valid payload
/// @param count the number of payloads in the file
/// @param bytes the size of the file
public record SealedSegment(
        long number, long storageClass, long start, long end, int count, long bytes) {
    SealedSegment truncatedTo(long address) {
        return new SealedSegment(number, storageClass, start, Math.min(end, address), count, bytes);
    }
}
