package io.mainstay.it.system;

import io.mainstay.it.system.load.LoadCatalog;
import io.mainstay.platform.sim.LongTest;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.EnumSet;
import java.util.concurrent.TimeUnit;

/// Runs fewer loads than [SystemTest] at a higher rate, so that each fault hits writes in flight.
@LongTest
@Tag("system-busy")
class BusySystemTest {

    @Test
    @Timeout(value = 6, unit = TimeUnit.HOURS)
    void everyAcknowledgedWriteIsAccountedFor(
            @TempDir(cleanup = CleanupMode.ON_SUCCESS) Path directory) throws Exception {
        new SystemRun(
                        LoadRate.HIGH,
                        EnumSet.of(
                                LoadCatalog.FAN_OUT,
                                LoadCatalog.ROCKETMQ_4,
                                LoadCatalog.ROCKETMQ_5,
                                LoadCatalog.REDIS),
                        EnumSet.range(SystemFault.KILL, SystemFault.LONG_ISOLATION))
                .run(directory, Path.of("target", "faults-busy.html"));
    }
}
