/// The replicated state machine that stores the routes and their version history. Start with
/// [GatewayMachine].
@NullMarked
package io.mainstay.gateway.state;

import org.jspecify.annotations.NullMarked;
