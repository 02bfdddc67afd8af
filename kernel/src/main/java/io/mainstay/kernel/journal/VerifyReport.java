package io.mainstay.kernel.journal;

import java.util.List;
import java.util.stream.Stream;

/// The result of a [JournalVerifier] run.
///
/// @param segments the number of files read
/// @param segmentBytes the size of one file; 0 if none is readable
/// @param firstPosition the start position of the oldest file
/// @param end the end position of the last intact record
/// @param durableBelow the highest position that a sync mark declares durable; -1 without a mark
/// @param cleanStop whether the last record is a clean-stop mark
/// @param tailBytes the bytes that the next startup truncates because no mark covers them
/// @param corruptions the lost ranges, sorted by position
/// @param groups the record counts of each raft group, sorted by group
public record VerifyReport(
        int segments,
        int segmentBytes,
        long firstPosition,
        long end,
        long durableBelow,
        boolean cleanStop,
        long records,
        long tailBytes,
        List<Corruption> corruptions,
        List<GroupCount> groups) {

    public VerifyReport {
        corruptions = List.copyOf(corruptions);
        groups = List.copyOf(groups);
    }

    /// Whether no durable data is lost.
    public boolean isIntact() {
        return corruptions.isEmpty();
    }

    /// @param file the path for display; `from` and `to` are byte positions in that file
    /// @param position the journal position of `from`
    public record Corruption(String file, long position, long from, long to, String reason) {}

    /// @param bytes the size of the records, including headers and padding
    public record GroupCount(int group, long records, long batches, long bytes, long lastOffset) {}

    /// Returns this report with the corruptions of other files added.
    public VerifyReport with(List<Corruption> others) {
        return new VerifyReport(
                segments,
                segmentBytes,
                firstPosition,
                end,
                durableBelow,
                cleanStop,
                records,
                tailBytes,
                Stream.concat(corruptions.stream(), others.stream()).toList(),
                groups);
    }
}
