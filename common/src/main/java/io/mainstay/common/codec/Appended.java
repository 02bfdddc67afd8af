package io.mainstay.common.codec;

import java.lang.annotation.ElementType;
import java.lang.annotation.Target;

/// Marks a field that was added to the end of a released format. It is omitted while it and all
/// later fields are zero, false, empty or null, so such a value keeps its bytes and its level. A
/// record with such a field must be the last part of its format.
@Target(ElementType.RECORD_COMPONENT)
public @interface Appended {}
