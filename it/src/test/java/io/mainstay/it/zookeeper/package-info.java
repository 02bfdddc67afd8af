/// Tests ZooKeeper's stock clients against a node in its own process. Start with
/// [StockZooKeeperClientTest].
@NullMarked
package io.mainstay.it.zookeeper;

import org.jspecify.annotations.NullMarked;
