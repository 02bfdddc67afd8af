/// The node's write-ahead log: a sequence of segment files shared by all its raft groups. Payloads
/// are written nowhere else.
///
/// Start with [Journal].
@NullMarked
package io.mainstay.kernel.journal;

import org.jspecify.annotations.NullMarked;
