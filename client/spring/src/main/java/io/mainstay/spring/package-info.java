/// Spring Cloud integration for the registry: discovery, registration and load balancing. This
/// package is shared by Spring Boot 3 and 4. The health integration differs between them and is in
/// each version's starter.
///
/// No class here may refer to a class that moved between Boot 3 and Boot 4. For example, ports are
/// read from the environment instead of the web server's event. Start with
/// [MainstayClientAutoConfiguration].
@NullMarked
package io.mainstay.spring;

import org.jspecify.annotations.NullMarked;
