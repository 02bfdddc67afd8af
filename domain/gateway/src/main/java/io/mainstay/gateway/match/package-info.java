/// What a predicate of a route asks of a request. Start with [PredicateFactory].
@NullMarked
package io.mainstay.gateway.match;

import org.jspecify.annotations.NullMarked;
