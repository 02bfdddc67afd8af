/// Measures how a node spreads its work over threads. Start with [ThreadsBench].
@NullMarked
package io.mainstay.bench.threads;

import org.jspecify.annotations.NullMarked;
