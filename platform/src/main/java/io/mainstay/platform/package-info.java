/// Abstractions of the clock, randomness, files, sockets and threads, with real implementations
/// and, in `sim`, simulated ones.
///
/// No code outside this module calls `System.nanoTime`, `new Thread`, `new Random` or
/// `FileChannel.open`, so a test can replace them all. Start with [Platform].
@NullMarked
package io.mainstay.platform;

import org.jspecify.annotations.NullMarked;
