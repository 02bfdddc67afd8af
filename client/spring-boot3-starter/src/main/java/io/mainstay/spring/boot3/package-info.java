/// The health integration for Spring Boot 3, whose health classes differ from Boot 4's. Everything
/// else is in `io.mainstay.spring`. Start with [MainstayHealthAutoConfiguration].
@NullMarked
package io.mainstay.spring.boot3;

import org.jspecify.annotations.NullMarked;
