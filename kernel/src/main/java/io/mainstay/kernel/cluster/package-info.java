/// Cluster membership and placement, stored in the `meta` raft group: which nodes belong to the
/// cluster, which raft group holds a name, and the format level. Start with [ClusterManager] for
/// membership and [Placement] for the rest.
@NullMarked
package io.mainstay.kernel.cluster;

import org.jspecify.annotations.NullMarked;
