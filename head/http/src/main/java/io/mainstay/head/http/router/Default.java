package io.mainstay.head.http.router;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/// The value of a request field that is absent or null. Set the element for the field's type. The
/// value may be outside the field's [Range], to mark its absence.
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.RECORD_COMPONENT)
public @interface Default {
    String text() default "";

    long number() default 0;

    boolean flag() default false;
}
