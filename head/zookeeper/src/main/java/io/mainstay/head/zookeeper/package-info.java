/// Implements ZooKeeper's client protocol on top of the coordination domain. Start with
/// [ZooKeeperConnection].
@NullMarked
package io.mainstay.head.zookeeper;

import org.jspecify.annotations.NullMarked;
