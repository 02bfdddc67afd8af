package io.mainstay.topics.api;

import java.util.List;

/// A request for one page of a topic's records, merged from its partitions by timestamp. The order
/// within a partition is kept, and successive pages return each matching record once.
///
/// @param partition -1 for all
/// @param backward whether the newest record comes first
/// @param committedOnly whether to omit open and aborted transactions (`read_committed`)
public record TopicScan(
        TopicView topic,
        int partition,
        Start start,
        boolean backward,
        boolean committedOnly,
        RecordSelector selector,
        int maxRecords) {

    /// The position at which a page starts. A backward scan returns the records before it.
    public sealed interface Start {}

    /// @param offset 0 is the start of each partition, and `Long.MAX_VALUE` its end
    public record AtOffset(long offset) implements Start {}

    /// The first record of each partition with this timestamp or a later one.
    public record AtTime(long timeMs) implements Start {}

    /// Continues an earlier page.
    ///
    /// @param follow whether to include the records and partitions that were added since
    public record Resume(List<Range> ranges, boolean follow) implements Start {}

    /// The offsets of a partition that are still to be scanned.
    ///
    /// @param to exclusive
    /// @param timeMs the timestamp that the scan has reached, or [#UNREAD]
    public record Range(int partition, long from, long to, long timeMs) {
        public static final long UNREAD = -1;
    }

    public record Match(int partition, RecordSearch.RecordPreview record) {}

    /// A page. It may have fewer records than requested, or none, although offsets remain.
    ///
    /// @param ends empty ranges at the current end of the partitions, from which to follow
    /// @param deleted the number of offsets that were deleted before the scan reached them
    public record Result(
            List<Match> matches, List<Range> remaining, List<Range> ends, long deleted) {}
}
