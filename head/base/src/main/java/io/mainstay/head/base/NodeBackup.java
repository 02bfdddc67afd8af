package io.mainstay.head.base;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.io.OutputStream;
import java.util.function.Consumer;

/// Creates online backups of the running node. Thread-safe.
public interface NodeBackup {

    /// Writes a point-in-time backup on a dedicated thread.
    ///
    /// @param out may block, and fails if the receiver has gone; this method never closes it
    /// @param allowsPartial whether to omit data groups that have no leader, instead of failing
    /// @param done receives `null` on success, or an exception with a user-facing message; the
    ///     output is then not a valid backup
    void write(OutputStream out, boolean allowsPartial, Consumer<@Nullable IOException> done);
}
