/// Differential tests: gives the same route file and requests to the real Spring Cloud Gateway and
/// to Mainstay's gateway. The upstream request and the client response must match. Start with
/// [SpringCloudGatewayTest].
@NullMarked
package io.mainstay.it.gateway.differential;

import org.jspecify.annotations.NullMarked;
