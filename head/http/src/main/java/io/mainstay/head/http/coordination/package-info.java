/// Admin API routes for znodes, sessions, locks, counters, ids, Bloom filters and caches. Start with
/// [CoordinationRoutes].
@NullMarked
package io.mainstay.head.http.coordination;

import org.jspecify.annotations.NullMarked;
