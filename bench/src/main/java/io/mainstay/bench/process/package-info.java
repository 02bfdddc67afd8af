/// Runs the servers under test in their own processes, all with the same JVM and heap size. Start
/// with [ServerProcess].
@NullMarked
package io.mainstay.bench.process;

import org.jspecify.annotations.NullMarked;
