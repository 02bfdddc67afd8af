/// Real processes and wait helpers for tests, benchmarks and the demo.
///
/// Nothing here mocks the node. The classes start a real node ([NodeProcess]), the Eureka server
/// that it is compared with ([EurekaServerProcess]) or any program ([JavaProcess]), each in its own
/// JVM. [FaultProxy] injects network faults between them. Tests wait for a condition with a
/// deadline ([Conditions]), never for a fixed time. Start with [NodeProcess].
@NullMarked
package io.mainstay.testkit;

import org.jspecify.annotations.NullMarked;
