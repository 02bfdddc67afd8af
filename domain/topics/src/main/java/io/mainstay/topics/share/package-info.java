/// Share groups: members acquire and acknowledge individual records of a partition, as from a
/// queue. Start with [SharePartitionState], which holds the rules and is kept in memory on the
/// partition's leader. Acknowledged progress is replicated in [SharesMachine].
@NullMarked
package io.mainstay.topics.share;

import org.jspecify.annotations.NullMarked;
