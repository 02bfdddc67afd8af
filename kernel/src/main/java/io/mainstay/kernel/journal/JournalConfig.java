package io.mainstay.kernel.journal;

import io.mainstay.common.Check;

/// @param segmentBytes the size of one segment file: 64 KiB to 1 GiB, a multiple of 4 KiB. An
///     existing journal keeps its size: the default then means that size, and any other value is
///     rejected
/// @param watermarkBytes the free disk space below which only records that free space are accepted
/// @param reserveBytes the space above the watermark that messages may not use
public record JournalConfig(int segmentBytes, long watermarkBytes, long reserveBytes) {

    public static final JournalConfig DEFAULT = new JournalConfig(64 << 20, 256L << 20);

    public JournalConfig {
        Check.that(
                segmentBytes >= 64 << 10 && segmentBytes <= 1 << 30 && segmentBytes % 4096 == 0,
                "invalid segment size: %d bytes",
                segmentBytes);
    }

    /// Creates a configuration without a reserve.
    public JournalConfig(int segmentBytes, long watermarkBytes) {
        this(segmentBytes, watermarkBytes, 0);
    }
}
