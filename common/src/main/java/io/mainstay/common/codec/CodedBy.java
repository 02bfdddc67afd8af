package io.mainstay.common.codec;

import java.lang.annotation.ElementType;
import java.lang.annotation.Target;

/// Names the hand-written codec of an irregular type or field: a class with the static methods
/// `write(FieldWriter, T)` and `read(FieldReader)`.
///
/// For a record with a [Tag], `write` writes the number too, and `read` receives it as a second
/// argument.
@Target({ElementType.TYPE, ElementType.RECORD_COMPONENT})
public @interface CodedBy {

    Class<?> value();
}
