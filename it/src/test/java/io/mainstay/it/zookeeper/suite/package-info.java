/// Runs the test suites of ZooKeeper and Curator, as their makers published them, against a node.
/// Start with [NodeCnxnFactory].
@NullMarked
package io.mainstay.it.zookeeper.suite;

import org.jspecify.annotations.NullMarked;
