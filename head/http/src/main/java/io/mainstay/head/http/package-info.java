/// Serves the admin API, health checks, metrics and the console over HTTP. Start with [HttpHead];
/// [AdminCalls] authenticates and dispatches each request. The routes are in one subpackage per
/// domain, listed in [AdminModules], and are built from the parts in `router`.
@NullMarked
package io.mainstay.head.http;

import org.jspecify.annotations.NullMarked;
