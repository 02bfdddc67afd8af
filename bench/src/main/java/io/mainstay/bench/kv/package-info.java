/// Benchmarks of the key-value protocols, each beside its own server.
@NullMarked
package io.mainstay.bench.kv;

import org.jspecify.annotations.NullMarked;
