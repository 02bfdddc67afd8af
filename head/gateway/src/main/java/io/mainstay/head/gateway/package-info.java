/// The gateway's port: HTTP between clients and services. Start with [Http1ClientConnection], then
/// [ProxyExchange].
@NullMarked
package io.mainstay.head.gateway;

import org.jspecify.annotations.NullMarked;
