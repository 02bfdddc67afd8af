/// How long it takes until everybody knows: one change, many subscribers, each with a connection of
/// its own.
///
/// [DiscoveryDriver] is what is asked of each system, [StreamDiscoveryDriver],
/// [ZooKeeperDiscoveryDriver] and [EurekaDiscoveryDriver] are the systems, [PropagationTimer] is
/// the stop watch.
@NullMarked
package io.mainstay.bench.changes;

import org.jspecify.annotations.NullMarked;
