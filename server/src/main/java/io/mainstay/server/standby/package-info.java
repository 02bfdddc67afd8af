/// Restores a data directory from the log archive, once or continuously as a standby, and promotes
/// it. Start with [ArchiveReplica].
@NullMarked
package io.mainstay.server.standby;

import org.jspecify.annotations.NullMarked;
