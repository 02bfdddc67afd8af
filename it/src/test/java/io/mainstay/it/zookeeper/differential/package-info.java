/// Compares the responses of a node and of a real ZooKeeper to the same clients. Start with
/// [ZooKeeperDifferentialTest].
@NullMarked
package io.mainstay.it.zookeeper.differential;

import org.jspecify.annotations.NullMarked;
