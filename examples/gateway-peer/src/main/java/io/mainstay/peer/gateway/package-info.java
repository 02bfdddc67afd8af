/// The real Spring Cloud Gateway, run next to Mainstay with the same route file to compare
/// responses and performance. Start with [GatewayPeer].
@NullMarked
package io.mainstay.peer.gateway;

import org.jspecify.annotations.NullMarked;
