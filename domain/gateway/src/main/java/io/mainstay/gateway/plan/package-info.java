/// The route configuration as declared: a plan of route definitions, each made of predicate and
/// filter clauses. Start with [RoutePlan].
@NullMarked
package io.mainstay.gateway.plan;

import org.jspecify.annotations.NullMarked;
