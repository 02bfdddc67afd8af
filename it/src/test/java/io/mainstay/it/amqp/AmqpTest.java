package io.mainstay.it.amqp;

import org.junit.jupiter.api.extension.ExtendWith;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/// Marks a test class that shares one broker with all other classes so marked. Each test gets an
/// [AmqpTestContext], which is closed afterwards.
@Target(ElementType.TYPE)
@Retention(RetentionPolicy.RUNTIME)
@ExtendWith(SharedBrokerExtension.class)
@interface AmqpTest {}
