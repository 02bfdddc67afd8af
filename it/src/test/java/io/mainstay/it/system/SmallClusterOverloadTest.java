package io.mainstay.it.system;

import io.mainstay.platform.sim.LongTest;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.concurrent.TimeUnit;

/// See [OverloadRun].
@LongTest
@Tag("overload-small")
class SmallClusterOverloadTest {
    @Test
    @Timeout(value = 30, unit = TimeUnit.MINUTES)
    void noOverloadStopsAnotherProtocol(@TempDir(cleanup = CleanupMode.ON_SUCCESS) Path directory)
            throws Exception {
        try (OverloadRun run = new OverloadRun(directory, 3, 256, "G1")) {
            run.run();
        }
    }
}
