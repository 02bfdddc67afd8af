/// The path of a proposal up to its outcome: admission, forwarding from a follower to the leader,
/// and tracking until it is applied. Internal to the kernel. Start with [ProposalQueue].
@NullMarked
package io.mainstay.kernel.group.proposal;

import org.jspecify.annotations.NullMarked;
