/// Tests the Eureka head through HTTP clients. Start with [EurekaHeadTest];
/// [EurekaStockTransportsTest] uses Netflix's and Spring's own client code.
@NullMarked
package io.mainstay.head.eureka;

import org.jspecify.annotations.NullMarked;
