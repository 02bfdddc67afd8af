/// A very lightweight client of the streaming protocol, so that one process can simulate ten
/// thousand clients on the same machine as the server under test.
///
/// ```
/// ConnectionPoller (one selector)
///   → CountingConnection (one TCP connection with a byte counter)
///   → RegistryStreamConnection (minimal HTTP/2 and gRPC)
/// ```
/// Supports one stream per connection, without an HPACK dynamic table and without TLS. Start with
/// [RegistryStreamConnection].
@NullMarked
package io.mainstay.bench.stream;

import org.jspecify.annotations.NullMarked;
