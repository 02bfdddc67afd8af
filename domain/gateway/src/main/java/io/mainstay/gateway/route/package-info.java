/// Compiles a plan into routes and matches requests against them, using an index instead of a
/// linear scan. Start with [Router].
@NullMarked
package io.mainstay.gateway.route;

import org.jspecify.annotations.NullMarked;
