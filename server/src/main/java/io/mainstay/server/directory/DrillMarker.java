package io.mainstay.server.directory;

import io.mainstay.platform.Disk;
import io.mainstay.platform.real.RealPlatform;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/// The file that marks a data directory as a drill: a restored cluster that runs beside its source,
/// and must not affect it.
public final class DrillMarker {

    public static final String FILE = "drill";

    private DrillMarker() {}

    /// Durable on return.
    public static void write(Path dataDir) throws IOException {
        Disk disk = RealPlatform.at(dataDir).disk();
        disk.open(FILE, true).close();
        disk.syncDirectory("");
    }

    public static boolean exists(Path dataDir) {
        return Files.exists(dataDir.resolve(FILE));
    }
}
