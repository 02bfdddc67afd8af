/// The TCP server that the heads of binary protocols share: event loops, plain and TLS ports,
/// connection limits, idle timeouts and graceful shutdown.
///
/// A connection stays on one event loop for its lifetime, and nothing on that loop may block. Start
/// with [TcpServer].
@NullMarked
package io.mainstay.head.tcp;

import org.jspecify.annotations.NullMarked;
