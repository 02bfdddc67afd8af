/// The gateway's model of HTTP messages. Headers are stored as one byte array plus the positions of
/// their names and values. Start with [HeaderFields].
@NullMarked
package io.mainstay.gateway.http;

import org.jspecify.annotations.NullMarked;
