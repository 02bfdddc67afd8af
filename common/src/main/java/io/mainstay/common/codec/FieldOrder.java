package io.mainstay.common.codec;

import java.lang.annotation.ElementType;
import java.lang.annotation.Target;

/// Names all components of a record, for a released format whose order differs from theirs.
@Target(ElementType.TYPE)
public @interface FieldOrder {

    String[] value();
}
