/// Limits the disk space that messages take, so that they do not stop other features or teams.
///
/// [DiskReserveMonitor] stops messages before a disk is full, and [DiskQuotaMonitor] stops those of
/// one namespace. Their state is in no log, because a node with a full disk must be able to report it.
@NullMarked
package io.mainstay.kernel.disk;

import org.jspecify.annotations.NullMarked;
