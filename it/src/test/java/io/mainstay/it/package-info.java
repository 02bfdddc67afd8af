/// Integration tests against a real node in its own process, with stock clients and injected
/// faults. There is one file per feature or fault. Start with [StockSpringApplicationTest].
@NullMarked
package io.mainstay.it;

import org.jspecify.annotations.NullMarked;
