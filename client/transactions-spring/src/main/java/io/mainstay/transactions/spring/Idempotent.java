package io.mainstay.transactions.spring;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/// Runs the method at most once per key, however often it is called. Use it to deduplicate
/// redelivered messages.
///
/// ```java
/// @RabbitListener(queues = "orders")
/// @Idempotent("#message.messageProperties.messageId")
/// public void handle(Message message) { … }
/// ```
/// The method runs in a transaction of the application's database that also records the key. If the
/// method throws, both are rolled back. A call with a recorded key does nothing and returns null,
/// so the method must not return a primitive type.
@Documented
@Target(ElementType.METHOD)
@Retention(RetentionPolicy.RUNTIME)
public @interface Idempotent {

    /// The key, as a SpEL expression over the parameters, such as `#order.id` or `#p0.id`.
    String value();

    /// Methods in the same group share their keys. Defaults to the class and method name.
    String group() default "";
}
