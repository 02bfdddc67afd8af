/// Tests the gateway of a real node with realistic route files. Start with [GatewayTest].
@NullMarked
package io.mainstay.it.gateway;

import org.jspecify.annotations.NullMarked;
