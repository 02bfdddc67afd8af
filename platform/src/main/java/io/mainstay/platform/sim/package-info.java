/// A manually advanced clock and a disk that loses unsynced data: the environment for reproducible
/// tests.
///
/// Nothing here uses the real clock, real files or unseeded randomness. Start with [SimDisk].
/// [Fuzzer] tests parsers with seeded inputs.
@NullMarked
package io.mainstay.platform.sim;

import org.jspecify.annotations.NullMarked;
