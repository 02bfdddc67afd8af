/// `mainstay cluster`: cluster status, membership and maintenance. Start with [ClusterCli].
@NullMarked
package io.mainstay.cli.cluster;

import org.jspecify.annotations.NullMarked;
