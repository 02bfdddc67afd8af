package io.mainstay.it.system;

import io.mainstay.platform.sim.LongTest;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.nio.file.Path;
import java.util.concurrent.TimeUnit;

/// See [OverloadRun].
@LongTest
@Tag("overload")
class OneNodeOverloadTest {
    @ParameterizedTest
    @CsvSource({"256, Serial", "512, G1"})
    @Timeout(value = 30, unit = TimeUnit.MINUTES)
    void noOverloadStopsAnotherProtocol(
            int heapMib,
            String collector,
            @TempDir(cleanup = CleanupMode.ON_SUCCESS) Path directory)
            throws Exception {
        try (OverloadRun run = new OverloadRun(directory, 1, heapMib, collector)) {
            run.run();
        }
    }
}
