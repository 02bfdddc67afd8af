package io.mainstay.head.base;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.io.OutputStream;
import java.util.function.Consumer;

/// Makes backups of the node that runs. Thread-safe.
public interface NodeBackup {

    /// Writes one, on a thread of its own, as it was at one moment.
    ///
    /// @param out may block, and fails if nobody takes the backup any more; never closed here
    /// @param done told `null`, or a failure whose message is a sentence for people; then what was
    ///     written is no backup
    void write(OutputStream out, Consumer<@Nullable IOException> done);
}
