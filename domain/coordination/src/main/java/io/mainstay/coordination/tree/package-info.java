/// The znode tree as a persistent (immutable) data structure. A change copies the path from the
/// root to the changed znode and shares the rest. Readers and snapshots therefore never wait for
/// writers, and several changes become visible atomically. Start with [ZnodeTree].
@NullMarked
package io.mainstay.coordination.tree;

import org.jspecify.annotations.NullMarked;
