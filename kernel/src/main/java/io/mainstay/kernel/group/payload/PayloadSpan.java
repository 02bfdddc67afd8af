package io.mainstay.kernel.group.payload;

/// One or more consecutive journal records that hold the payloads of an address range.
public sealed interface PayloadSpan permits PayloadRecord, PackedExtents {

    /// The first address of the range.
    long start();

    /// The end of the range, exclusive.
    long end();

    /// The journal position at which the first record ends.
    long firstRecordEnd();

    /// A lower bound of the journal position at which the first record starts.
    long position();
}
