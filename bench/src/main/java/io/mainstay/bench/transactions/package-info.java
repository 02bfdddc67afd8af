/// Global transaction benchmarks that compare a Mainstay node with the Seata server. Start with
/// [TransactionBench].
@NullMarked
package io.mainstay.bench.transactions;

import org.jspecify.annotations.NullMarked;
