/// Measures how long a registry change takes to reach many subscribers, each with its own
/// connection.
///
/// Start with [DiscoveryDriver], the interface to a system under test. [StreamDiscoveryDriver],
/// [ZooKeeperDiscoveryDriver] and [EurekaDiscoveryDriver] implement it. [PropagationTimer] times
/// one change.
@NullMarked
package io.mainstay.bench.changes;

import org.jspecify.annotations.NullMarked;
