/// The gateway domain's public API: reads and changes the routes. Start with [Gateway].
@NullMarked
package io.mainstay.gateway.api;

import org.jspecify.annotations.NullMarked;
