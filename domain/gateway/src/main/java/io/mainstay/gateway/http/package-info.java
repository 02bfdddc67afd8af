/// HTTP messages as the gateway handles them: a head is one array of bytes and where its fields
/// begin. Start with [HeaderFields].
@NullMarked
package io.mainstay.gateway.http;

import org.jspecify.annotations.NullMarked;
