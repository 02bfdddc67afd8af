package io.mainstay.kernel.group.payload;

import org.jspecify.annotations.Nullable;

import java.util.Map;
import java.util.NavigableMap;

/// One or more consecutive journal records that hold the payloads of an address range. An *address*
/// is a byte position in the concatenation of a raft group's entries.
public sealed interface PayloadSpan permits PayloadRecord, PackedExtents {

    /// The first address of the range.
    long start();

    /// The end of the range, exclusive.
    long end();

    /// The journal position at which the first record ends.
    long firstRecordEnd();

    /// A lower bound of the journal position at which the first record starts.
    long position();

    /// Returns the span that covers `address`, or null.
    ///
    /// @param byStart spans that do not overlap, by start address
    static @Nullable PayloadSpan covering(NavigableMap<Long, PayloadSpan> byStart, long address) {
        Map.Entry<Long, PayloadSpan> entry = byStart.floorEntry(address);
        return entry == null || entry.getValue().end() <= address ? null : entry.getValue();
    }
}
