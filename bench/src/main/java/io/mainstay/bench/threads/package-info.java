/// Measures how a node spreads its work over threads, and what the log archive adds to it.
/// Start with [ThreadsBench].
@NullMarked
package io.mainstay.bench.threads;

import org.jspecify.annotations.NullMarked;
