package io.mainstay.server.directory;

import io.mainstay.kernel.domain.Domain;
import io.mainstay.platform.Disk;

import java.io.IOException;
import java.util.List;

/// A file that marks a data directory as having lost its latest changes, by `restore` or `cluster
/// recover`.
///
/// The marker is durable before the directory can be started, and is deleted only after every
/// domain has run [Domain#afterRestore]. So no client is served in between, even after a crash.
public final class RestoreMarker {

    private static final String FILE = "restored";

    private RestoreMarker() {}

    /// Durable on return.
    public static void write(Disk disk) throws IOException {
        disk.open(FILE, true).close();
        disk.syncDirectory("");
    }

    /// Notifies the started domains if the marker exists, and deletes it.
    public static void complete(Disk disk, List<Domain> domains)
            throws IOException, InterruptedException {
        if (!disk.exists(FILE)) {
            return;
        }
        for (Domain domain : domains) {
            domain.afterRestore();
        }
        disk.delete(FILE);
        disk.syncDirectory("");
    }
}
