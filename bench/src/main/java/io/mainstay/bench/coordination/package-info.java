/// Benchmarks of znode operations that compare a Mainstay node with Apache ZooKeeper. Start with
/// [CoordinationBench].
@NullMarked
package io.mainstay.bench.coordination;

import org.jspecify.annotations.NullMarked;
