/// Immutable views of partitions and transactions, published for readers on any thread. Start with
/// [PartitionView].
@NullMarked
package io.mainstay.topics.view;

import org.jspecify.annotations.NullMarked;
