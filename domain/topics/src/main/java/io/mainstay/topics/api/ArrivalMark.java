package io.mainstay.topics.api;

import io.mainstay.common.codec.Encoded;

/// An upper bound on arrival time: all records of a partition before `endOffset` were stored by
/// `timeMs`.
///
/// The index holds only the producers' timestamps. A partition with a future timestamp gets a mark,
/// so that retention and compaction measure the age of such records from the mark.
@Encoded
public record ArrivalMark(long endOffset, long timeMs) {

    public static final ArrivalMark NONE = new ArrivalMark(0, Long.MAX_VALUE);

    /// The offset before which all records arrived earlier than `cutoffMs`; 0 if none is known.
    public long arrivedBefore(long cutoffMs) {
        return timeMs < cutoffMs ? endOffset : 0;
    }
}
