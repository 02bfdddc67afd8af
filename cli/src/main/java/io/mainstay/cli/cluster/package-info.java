/// `mainstay cluster`: the nodes of a cluster. Start with [ClusterCli].
@NullMarked
package io.mainstay.cli.cluster;

import org.jspecify.annotations.NullMarked;
