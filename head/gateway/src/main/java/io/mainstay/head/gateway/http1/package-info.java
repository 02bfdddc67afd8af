/// HTTP/1.1 as bytes. What two servers could understand in two ways is refused and never mended
/// (RFC 9112). Start with [Http1MessageReader].
@NullMarked
package io.mainstay.head.gateway.http1;

import org.jspecify.annotations.NullMarked;
