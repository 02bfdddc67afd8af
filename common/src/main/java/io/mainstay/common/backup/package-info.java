/// The backup file format, for the code that writes, verifies or restores a backup: one line of
/// text, then frames. Start with [BackupFrame]. The node defines the content of the frames.
@NullMarked
package io.mainstay.common.backup;

import org.jspecify.annotations.NullMarked;
