package io.mainstay.junit;

import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.test.context.TestPropertySource;

import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/// Runs a test class against the [shared node][MainstayNode#shared()].
///
/// Constructors and methods may have a [MainstayNode] parameter. A Spring test also gets the node's
/// [properties][MainstayNode#properties()], which override the application's configuration.
@Inherited
@Target(ElementType.TYPE)
@Retention(RetentionPolicy.RUNTIME)
@ExtendWith(MainstayExtension.class)
// The JVM ignores this annotation without Spring. A Spring without factories fails with the
// location.
@TestPropertySource(
        locations = "/mainstay-junit-needs-spring-boot-3.2-or-later",
        factory = NodePropertySourceFactory.class)
public @interface WithMainstay {}
