package io.mainstay.bench.process;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Optional;

/// How much of the time in which a virtual machine had work its host gave the processors to others:
/// the more, the less a measurement says.
///
/// @param stolen ticks of Linux since the machine started
/// @param requested ticks in which there was work, the stolen ones too
public record CpuSteal(long stolen, long requested) {

    // Columns of /proc/stat behind its first word.
    private static final int IDLE = 3;
    private static final int IOWAIT = 4;
    private static final int STEAL = 7;

    /// Empty where the system does not tell.
    public static Optional<CpuSteal> now() {
        try {
            return Optional.of(parse(Files.readAllLines(Path.of("/proc/stat")).getFirst()));
        } catch (IOException notLinux) {
            return Optional.empty();
        }
    }

    /// @param line the first of `/proc/stat`
    static CpuSteal parse(String line) {
        long[] ticks =
                Arrays.stream(line.split(" +"))
                        .skip(1)
                        .limit(STEAL + 1)
                        .mapToLong(Long::parseLong)
                        .toArray();
        return new CpuSteal(
                ticks[STEAL], Arrays.stream(ticks).sum() - ticks[IDLE] - ticks[IOWAIT]);
    }

    /// Between an earlier moment and this one, 0 to 100.
    public long percentSince(CpuSteal before) {
        return Math.round(100.0 * (stolen - before.stolen) / Math.max(1, requested - before.requested));
    }
}
