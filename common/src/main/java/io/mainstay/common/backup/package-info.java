/// The format of backups, for whoever writes, checks or restores one: a line of text, then frames,
/// see [BackupFrame]. What the frames hold is the node's.
@NullMarked
package io.mainstay.common.backup;

import org.jspecify.annotations.NullMarked;
