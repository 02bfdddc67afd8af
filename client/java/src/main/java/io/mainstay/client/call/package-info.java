/// Applies the policies of gateway routes (retries, circuit breakers, bulkheads) to direct calls
/// between services. Start with [GuardedCalls].
@NullMarked
package io.mainstay.client.call;

import org.jspecify.annotations.NullMarked;
