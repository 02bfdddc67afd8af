/// The loose encoding of OpenWire versions 10 to 12, without the object cache and stack traces.
/// Every field has a fixed type, so no input selects a class. Start with [OpenWireRequestParser].
@NullMarked
package io.mainstay.head.openwire.wire;

import org.jspecify.annotations.NullMarked;
