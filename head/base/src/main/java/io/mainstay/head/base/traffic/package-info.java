/// Counts the connections, requests and errors of every protocol, and the flows of the service map.
///
/// The counts are in memory, and start at zero with the process. Start at
/// [io.mainstay.head.base.traffic.ClientTraffic], which is all that a head uses.
@NullMarked
package io.mainstay.head.base.traffic;

import org.jspecify.annotations.NullMarked;
