/// Backup and restore of a whole node. Start with [NodeBackupWriter], which copies everything that
/// a start needs while the node runs. [BackupRestorer] creates a data directory from a backup.
@NullMarked
package io.mainstay.server.backup;

import org.jspecify.annotations.NullMarked;
