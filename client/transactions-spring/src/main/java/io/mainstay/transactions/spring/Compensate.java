package io.mainstay.transactions.spring;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/// Marks a step of a [Saga] and names the method that compensates it.
///
/// ```java
/// @Compensate("putBack")
/// public void take(Order order) { … }
///
/// public void putBack(Order order) { … }
/// ```
/// Both methods run in a transaction of the application's database (the caller's, or a new one)
/// that also inserts a barrier row, which records the call in order to deduplicate it. Even with
/// duplicate or late calls, the step runs once and is compensated at most once, and never without
/// having run.
///
/// The compensation may run in another instance of the application, and is retried until it returns
/// normally. All steps are compensated concurrently, so no compensation may depend on another.
/// Outside a saga, the annotation has no effect.
@Documented
@Target(ElementType.METHOD)
@Retention(RetentionPolicy.RUNTIME)
public @interface Compensate {

    /// The name of a public method of the same class, with the same parameters or none. Arguments
    /// are serialized as JSON.
    String value();
}
