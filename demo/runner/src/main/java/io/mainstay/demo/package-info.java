/// The demo: runs a node and a small shop of stock Spring Cloud services that send orders through
/// its queues, injects faults, and prints a table of the results.
///
/// Start with [Demo], which parses the options. [DemoScenario] is the sequence of events,
/// [ShopServices] runs the services, [OrderLoadGenerator] sends orders, [OrderLedger] reads their
/// outcomes, and [ScenarioReport] prints the table. The same scenario can run against a Spring
/// Eureka server for comparison.
@NullMarked
package io.mainstay.demo;

import org.jspecify.annotations.NullMarked;
