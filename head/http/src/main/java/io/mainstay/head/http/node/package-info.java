/// Admin API routes for the node itself: probes, metrics, overview, history and backups. Start with
/// [NodeRoutes].
@NullMarked
package io.mainstay.head.http.node;

import org.jspecify.annotations.NullMarked;
