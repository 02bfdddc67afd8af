package io.mainstay.common.codec;

import java.lang.annotation.ElementType;
import java.lang.annotation.Target;

/// Adds a constant to a number before it is encoded, because a negative varint takes ten bytes.
@Target(ElementType.RECORD_COMPONENT)
public @interface Biased {

    long value();
}
