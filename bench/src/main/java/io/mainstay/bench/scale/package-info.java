/// Measures how the load of the busiest node falls as a cluster grows.
@NullMarked
package io.mainstay.bench.scale;

import org.jspecify.annotations.NullMarked;
