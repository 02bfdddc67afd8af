/// Background work on sealed segments: sealing, freeing, scrubbing, repair, and the transfer to
/// another replica. Start with [SegmentMaintenance].
///
/// All of it rests on one rule: a payload that a committed state no longer reports is never needed
/// again. So any applied state may decide what to keep, and an older state only keeps more. A
/// replica that restarts from an older snapshot reads no payload before it has caught up.
@NullMarked
package io.mainstay.kernel.group.sealing;

import org.jspecify.annotations.NullMarked;
