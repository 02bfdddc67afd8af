/// Route predicates, which decide whether a request matches a route. Start with [PredicateFactory].
@NullMarked
package io.mainstay.gateway.match;

import org.jspecify.annotations.NullMarked;
