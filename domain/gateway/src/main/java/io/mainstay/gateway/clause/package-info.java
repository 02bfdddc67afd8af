/// Parses and validates the arguments of a predicate or filter. Start with [ClauseArguments].
@NullMarked
package io.mainstay.gateway.clause;

import org.jspecify.annotations.NullMarked;
