/// Runs the unmodified test suites of ZooKeeper and Curator against a node. Start with
/// [NodeCnxnFactory].
@NullMarked
package io.mainstay.it.zookeeper.suite;

import org.jspecify.annotations.NullMarked;
