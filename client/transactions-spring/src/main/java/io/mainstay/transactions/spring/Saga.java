package io.mainstay.transactions.spring;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/// Runs the method as a saga. The [Compensate] steps that it has called are compensated if it
/// throws, if its process dies, or if it times out.
///
/// ```java
/// @Saga
/// public void order(Order order) {
///     stock.take(order);
///     payment.charge(order);
/// }
/// ```
/// A saga method that is called from another saga on the same thread joins that saga. Throws
/// [SagaException] if the method succeeded but the node did not confirm the commit.
@Documented
@Target(ElementType.METHOD)
@Retention(RetentionPolicy.RUNTIME)
public @interface Saga {

    /// The timeout in seconds after which the saga is compensated. 0 uses the node's setting, 35 by
    /// default.
    int timeoutSeconds() default 0;
}
