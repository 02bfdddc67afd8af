package io.mainstay.server.backup;

import java.io.IOException;
import java.util.List;

/// The place where a node keeps its scheduled backups. `toString` describes it for messages. Used by one thread.
interface BackupTarget {

    /// Returns the names of all complete backups, and possibly of other files.
    List<String> names() throws IOException;

    /// Writes a backup, and reads it back before it gets its name. Returns its size.
    ///
    /// @param prefix starts the names of this node's backups; its unfinished ones are deleted
    long create(String prefix, String name, BackupScheduler.Source source) throws IOException;

    void delete(String name) throws IOException;
}
