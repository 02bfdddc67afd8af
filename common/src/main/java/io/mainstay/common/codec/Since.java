package io.mainstay.common.codec;

import java.lang.annotation.ElementType;
import java.lang.annotation.Target;

/// The format level that introduced a type, an enum constant or an [Appended] field. The level of a
/// value is the highest of all that it contains; see [Codec#levelOf].
@Target({ElementType.TYPE, ElementType.FIELD, ElementType.RECORD_COMPONENT})
public @interface Since {

    int value();
}
