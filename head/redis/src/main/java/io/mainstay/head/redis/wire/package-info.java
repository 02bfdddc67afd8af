/// Decodes requests and encodes replies in RESP2 and RESP3.
@NullMarked
package io.mainstay.head.redis.wire;

import org.jspecify.annotations.NullMarked;
