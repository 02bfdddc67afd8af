/// Benchmark code that needs package-private access to the kernel. See [MultiVoterBootstrap].
@NullMarked
package io.mainstay.kernel.group;

import org.jspecify.annotations.NullMarked;
