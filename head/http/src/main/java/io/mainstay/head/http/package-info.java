/// Serves the admin API, health checks, metrics and the console over HTTP. Start with [HttpHead];
/// [AdminCalls] routes each request to one of the `...Calls` classes.
@NullMarked
package io.mainstay.head.http;

import org.jspecify.annotations.NullMarked;
