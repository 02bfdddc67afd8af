package io.mainstay.common.codec;

import java.lang.annotation.ElementType;
import java.lang.annotation.Target;

/// The number that starts a record wherever it is encoded. It identifies the record among those of
/// its sealed interface. A released number never changes and is never reused.
@Target(ElementType.TYPE)
public @interface Tag {

    /// A record may have several numbers if it is [CodedBy] a class that selects one.
    int[] value();
}
