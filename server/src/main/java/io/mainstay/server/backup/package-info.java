/// Backups of a whole node: [NodeBackupWriter] copies what a start would need while the node runs,
/// [BackupRestorer] makes a data directory of it.
@NullMarked
package io.mainstay.server.backup;

import org.jspecify.annotations.NullMarked;
