package io.mainstay.bench.process;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Optional;

/// How much of the time in which a virtual machine had work its host gave the processors to others: the more, the less a measurement says.
///
/// @param stolen ticks of Linux since the machine started
/// @param wanted ticks in which there was work, the stolen ones too
public record Steal(long stolen, long wanted) {

    // Columns of /proc/stat behind its first word.
    private static final int IDLE = 3;
    private static final int WAITS_FOR_DISK = 4;
    private static final int STOLEN = 7;

    /// Empty where the system does not tell.
    public static Optional<Steal> now() {
        try {
            return Optional.of(of(Files.readAllLines(Path.of("/proc/stat")).getFirst()));
        } catch (IOException noLinux) {
            return Optional.empty();
        }
    }

    /// @param line the first of `/proc/stat`
    static Steal of(String line) {
        long[] ticks =
                Arrays.stream(line.split(" +"))
                        .skip(1)
                        .limit(STOLEN + 1)
                        .mapToLong(Long::parseLong)
                        .toArray();
        return new Steal(
                ticks[STOLEN], Arrays.stream(ticks).sum() - ticks[IDLE] - ticks[WAITS_FOR_DISK]);
    }

    /// Between an earlier moment and this one, 0 to 100.
    public long percentSince(Steal before) {
        return Math.round(100.0 * (stolen - before.stolen) / Math.max(1, wanted - before.wanted));
    }
}
