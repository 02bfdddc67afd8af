/// What the commands do: [TopicsMachine] in `meta`, [PartitionsMachine] in each group that holds
/// partitions.
@NullMarked
package io.mainstay.log.state;

import org.jspecify.annotations.NullMarked;
