/// The health integration for Spring Boot 4, whose health classes differ from Boot 3's. Everything
/// else is in `io.mainstay.spring`. Start with [MainstayHealthAutoConfiguration].
@NullMarked
package io.mainstay.spring.boot4;

import org.jspecify.annotations.NullMarked;
