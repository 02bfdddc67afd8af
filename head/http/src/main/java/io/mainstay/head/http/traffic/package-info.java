/// The admin API for the traffic of all protocols and nodes: totals, connections and the service map.
@NullMarked
package io.mainstay.head.http.traffic;

import org.jspecify.annotations.NullMarked;
