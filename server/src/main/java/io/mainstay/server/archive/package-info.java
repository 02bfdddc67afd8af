/// Runs the log archive on a serving node, and stops the node when a standby is promoted. Start with
/// [NodeArchive].
@NullMarked
package io.mainstay.server.archive;

import org.jspecify.annotations.NullMarked;
