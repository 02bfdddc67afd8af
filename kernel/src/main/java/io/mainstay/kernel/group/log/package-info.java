/// The raft log of a group, stored in the shared journal, and the encoding of its entries. Internal
/// to the kernel. Start with [JournalRaftLog].
@NullMarked
package io.mainstay.kernel.group.log;

import org.jspecify.annotations.NullMarked;
