/// Benchmarks that compare Mainstay with the products it replaces (the peers) and with floors. A
/// floor is a minimal server that gives a lower bound on the cost. The servers are measured
/// alternately within one run. Start with [Bench].
@NullMarked
package io.mainstay.bench;

import org.jspecify.annotations.NullMarked;
