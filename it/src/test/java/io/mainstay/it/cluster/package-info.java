/// Fault-injection tests of clusters, with each node in its own process and with stock clients.
/// Start with [TestCluster].
@NullMarked
package io.mainstay.it.cluster;

import org.jspecify.annotations.NullMarked;
