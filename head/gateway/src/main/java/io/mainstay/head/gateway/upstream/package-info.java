/// The side of the services: which instance is asked, whether it is well, and connections to it.
/// Start with [UpstreamConnectionPool].
@NullMarked
package io.mainstay.head.gateway.upstream;

import org.jspecify.annotations.NullMarked;
