/// Collects the connections, request rates and flows of all nodes for the admin API.
@NullMarked
package io.mainstay.server.traffic;

import org.jspecify.annotations.NullMarked;
