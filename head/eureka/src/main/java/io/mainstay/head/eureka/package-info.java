/// Implements Eureka's REST protocol for stock clients: decodes requests into registry calls and
/// encodes the results.
///
/// Accepts two dialects, Netflix's and Spring's, but always responds in the legacy format, because
/// Spring's decoder fails on unknown fields. Everything runs on the connection's event loop; only
/// large bodies are encoded on a worker thread, and sent in chunks if they do not fit the cache.
///
/// Start with [EurekaHead]. A request is parsed by [EurekaPath], routed by [EurekaCalls], and
/// handled by [EurekaWriteHandler] or [EurekaReadHandler].
@NullMarked
package io.mainstay.head.eureka;

import org.jspecify.annotations.NullMarked;
