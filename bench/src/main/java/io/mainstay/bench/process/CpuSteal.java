package io.mainstay.bench.process;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Optional;

/// CPU steal time: the share of a virtual machine's requested CPU time that the hypervisor gave to
/// other guests. The higher it is, the less reliable a measurement is.
///
/// @param stolen steal ticks since boot
/// @param requested non-idle ticks since boot, including the stolen ones
public record CpuSteal(long stolen, long requested) {

    // Column indexes in /proc/stat, not counting the label.
    private static final int IDLE = 3;
    private static final int IOWAIT = 4;
    private static final int STEAL = 7;

    /// Returns the current counters, or empty if the system does not report them.
    public static Optional<CpuSteal> now() {
        try {
            return Optional.of(parse(Files.readAllLines(Path.of("/proc/stat")).getFirst()));
        } catch (IOException notLinux) {
            return Optional.empty();
        }
    }

    /// @param line the first line of `/proc/stat`
    static CpuSteal parse(String line) {
        long[] ticks =
                Arrays.stream(line.split(" +"))
                        .skip(1)
                        .limit(STEAL + 1)
                        .mapToLong(Long::parseLong)
                        .toArray();
        return new CpuSteal(ticks[STEAL], Arrays.stream(ticks).sum() - ticks[IDLE] - ticks[IOWAIT]);
    }

    /// Returns the steal percentage since `before`, from 0 to 100.
    public long percentSince(CpuSteal before) {
        return Math.round(
                100.0 * (stolen - before.stolen) / Math.max(1, requested - before.requested));
    }
}
