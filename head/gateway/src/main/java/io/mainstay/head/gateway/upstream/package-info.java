/// Implements the upstream side of the gateway: load balancing, passive health tracking and
/// connection pooling. Start with [UpstreamConnectionPool].
@NullMarked
package io.mainstay.head.gateway.upstream;

import org.jspecify.annotations.NullMarked;
