/// Measures Nacos's gRPC protocol on Mainstay and on a running peer. Start at `NacosBench`.
@NullMarked
package io.mainstay.bench.nacos;

import org.jspecify.annotations.NullMarked;
