/// The demo: a node, a small shop of stock Spring Cloud services on it, which send orders through
/// its queues, and a table of what happened.
///
/// [Demo] reads the options, [DemoScenario] is the order of events, [ShopServices] the services,
/// [OrderLoadGenerator] the customers, [OrderLedger] what became of orders, [ScenarioReport] the
/// table. The same story can be told on a Spring Eureka server, to compare.
@NullMarked
package io.mainstay.demo;

import org.jspecify.annotations.NullMarked;
