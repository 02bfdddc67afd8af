/// Admin API routes for cluster status, membership, leaders, replicas and upgrades. Start with
/// [ClusterRoutes].
@NullMarked
package io.mainstay.head.http.cluster;

import org.jspecify.annotations.NullMarked;
