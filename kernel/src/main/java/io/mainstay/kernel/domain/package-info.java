/// The interfaces through which a domain plugs into a node: its state machines, its startup, and
/// its API for protocol heads. Start with [DomainFactory].
@NullMarked
package io.mainstay.kernel.domain;

import org.jspecify.annotations.NullMarked;
