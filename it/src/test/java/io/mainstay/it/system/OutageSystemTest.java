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

/// Runs every load while a link, a port or a disk stays broken or slow.
@LongTest
@Tag("system-outages")
class OutageSystemTest {

    @Test
    @Timeout(value = 6, unit = TimeUnit.HOURS)
    void everyClientIsServedAndNothingIsLost(
            @TempDir(cleanup = CleanupMode.ON_SUCCESS) Path directory) throws Exception {
        new SystemRun(LoadRate.NORMAL, EnumSet.allOf(LoadCatalog.class), SystemFault.outages())
                .run(directory, Path.of("target", "faults-outages.html"));
    }
}
