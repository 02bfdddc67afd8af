package io.mainstay.server.upgrade;

import io.mainstay.platform.Disk;

import java.io.IOException;

/// A file that marks a data directory as created or restored by 0.3.0 or later. Without it, the listeners
/// that 0.2.0 lacks are off until they are configured, so that an upgrade takes no port from another server.
public final class NewDirectoryMarker {
    public static final String FILE = "defaults-0.3";

    private NewDirectoryMarker() {}

    /// Durable on return.
    public static void write(Disk disk) throws IOException {
        disk.open(FILE, true).close();
        disk.syncDirectory("");
    }

    public static boolean exists(Disk disk) throws IOException {
        return disk.exists(FILE);
    }
}
