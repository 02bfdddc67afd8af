/// The log archive: copies every raft group's committed log to an object store, with consistent cuts
/// as restore points, and replays it on a standby. It knows no domain. Start with [LogArchive] for the
/// layout, and [ArchiveSession] for the writer.
@NullMarked
package io.mainstay.kernel.archive;

import org.jspecify.annotations.NullMarked;
