/// Implements the gateway's listener, an HTTP reverse proxy between clients and upstream services.
/// Start with [Http1ClientConnection], then [ProxyExchange].
@NullMarked
package io.mainstay.head.gateway;

import org.jspecify.annotations.NullMarked;
