/// The services of a shop, as a stock Spring Cloud application without Mainstay on its class path.
///
/// One program runs as order, inventory, payment or notification, selected by
/// `spring.application.name`. Start with [DemoService].
@NullMarked
package io.mainstay.demo.service;

import org.jspecify.annotations.NullMarked;
