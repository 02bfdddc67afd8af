/// `./mainstay bench kernel`: compares the journal and the raft groups of a single voter with raw
/// appends and syncs. Start with [KernelBench].
@NullMarked
package io.mainstay.bench.kernel;

import org.jspecify.annotations.NullMarked;
