package io.mainstay.server.directory;

import io.mainstay.kernel.cluster.ClusterDirectory;
import io.mainstay.platform.Disk;
import io.mainstay.platform.real.RealPlatform;
import io.mainstay.server.config.DataDirectoryValidator;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/// The file that marks a data directory as a drill: a restored cluster that runs beside its source,
/// and must not affect it. [io.mainstay.server.config.DrillSettings] lists the effects.
public final class DrillMarker {

    public static final String FILE = ClusterDirectory.DRILL;

    private DrillMarker() {}

    /// Durable on return.
    public static void write(Path dataDir) throws IOException {
        Disk disk = RealPlatform.at(dataDir).disk();
        disk.open(FILE, true).close();
        // Backups of earlier releases have this file, which would lead scripts to the source.
        Files.deleteIfExists(dataDir.resolve(DataDirectoryValidator.LISTENERS_FILE));
        disk.syncDirectory("");
    }

    public static boolean exists(Path dataDir) {
        return Files.exists(dataDir.resolve(FILE));
    }
}
