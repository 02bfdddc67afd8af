package io.mainstay.server.history;

/// An event in the node's history.
///
/// @param atMs Unix time
/// @param text a user-facing message
public record HistoryEvent(long atMs, Kind kind, String text) {

    /// The subject of an event. The names are stored in files and must not change.
    public enum Kind {
        /// The process started or stopped.
        NODE,
        /// Publishers were blocked or unblocked.
        ALARM,
        /// A raft group went out of service or recovered.
        RAFT_GROUP,
        /// Instances were registered or removed.
        REGISTRY,
        /// Evictions were suspended or resumed.
        PROTECTION
    }
}
