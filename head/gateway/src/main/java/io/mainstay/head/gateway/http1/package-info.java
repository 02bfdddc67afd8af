/// Parses and writes HTTP/1.1. A message that two servers could interpret differently is rejected,
/// never repaired (RFC 9112). Start with [Http1MessageReader].
@NullMarked
package io.mainstay.head.gateway.http1;

import org.jspecify.annotations.NullMarked;
