/// Share groups: members take records of a partition one by one, as from a queue, and settle each.
/// [io.mainstay.log.share.SharePartitionState] has the rules, the leader of the partition keeps it
/// in memory, and what was settled is in the log ([io.mainstay.log.state.SharesMachine]).
@NullMarked
package io.mainstay.log.share;

import org.jspecify.annotations.NullMarked;
