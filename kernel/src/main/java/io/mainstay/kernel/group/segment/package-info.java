/// Sealed segments: the immutable files that hold a raft group's payloads once they have outlived
/// the journal's tail. This package has their formats, reads and atomic changes; `group.sealing`
/// decides what they contain. Start with [SegmentStore].
@NullMarked
package io.mainstay.kernel.group.segment;

import org.jspecify.annotations.NullMarked;
