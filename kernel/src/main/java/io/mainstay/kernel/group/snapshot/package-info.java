/// Snapshots of a raft group: when they are taken, where they are stored, and how a lagging replica
/// fetches one. Internal to the kernel. Start with [SnapshotStore].
@NullMarked
package io.mainstay.kernel.group.snapshot;

import org.jspecify.annotations.NullMarked;
