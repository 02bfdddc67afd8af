package io.mainstay.kernel.group.replica;

import io.mainstay.kernel.group.NewerFormatException;

import org.jspecify.annotations.Nullable;

/// Takes a raft group's local replica out of service, and reports whether it is. Any thread.
public interface GroupFence {

    /// Takes the group out of service until it is rebuilt; other groups keep running.
    ///
    /// @param description the activity that failed, for the log
    void fence(String description, Throwable cause);

    boolean isFenced();

    /// Whether the node has begun to stop.
    boolean isStopping();

    /// Returns the error for an intact entry or snapshot that this release cannot apply, or null if
    /// there is none.
    @Nullable NewerFormatException newerFormat();
}
