/// The deterministic state machine that applies commands to the tree, its sessions, locks and Bloom
/// filters. Does no I/O. Start with [CoordinationMachine].
@NullMarked
package io.mainstay.coordination.state;

import org.jspecify.annotations.NullMarked;
