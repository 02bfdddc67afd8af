/// Admin API routes that manage the gateway's routes. Start with [GatewayRoutes].
@NullMarked
package io.mainstay.head.http.gateway;

import org.jspecify.annotations.NullMarked;
