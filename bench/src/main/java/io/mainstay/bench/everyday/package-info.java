/// A modest mixed load on three nodes, and on the replicated servers that they replace. Start at
/// [io.mainstay.bench.everyday.EverydayBench].
@NullMarked
package io.mainstay.bench.everyday;

import org.jspecify.annotations.NullMarked;
