/// `mainstay route`: manages the gateway's routes. Start with [RouteCli].
@NullMarked
package io.mainstay.cli.gateway;

import org.jspecify.annotations.NullMarked;
