/// The HTTP server that the HTTP heads share: a listener with limits and TLS, body reading and
/// authentication.
///
/// A connection stays on one event loop for its lifetime, and nothing on that loop may block. A
/// head is a request handler that runs there. All input from untrusted clients is bounded here
/// before a head sees it. Start with [WebServer].
@NullMarked
package io.mainstay.head.web;

import org.jspecify.annotations.NullMarked;
