/// Runs the gateway domain on a node: validates and proposes route changes, rebuilds the router,
/// and watches the route file. Start with [GatewayDomain].
@NullMarked
package io.mainstay.gateway.service;

import org.jspecify.annotations.NullMarked;
