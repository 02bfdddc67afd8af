/// The real Spring Eureka server, run next to Mainstay to compare responses and performance. Start
/// with [EurekaPeer].
@NullMarked
package io.mainstay.peer;

import org.jspecify.annotations.NullMarked;
