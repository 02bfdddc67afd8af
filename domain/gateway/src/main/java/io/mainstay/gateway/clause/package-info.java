/// What stands behind the name of a predicate or filter, taken argument by argument. Start with
/// [ClauseArguments].
@NullMarked
package io.mainstay.gateway.clause;

import org.jspecify.annotations.NullMarked;
