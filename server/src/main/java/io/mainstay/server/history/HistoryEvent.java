package io.mainstay.server.history;

/// Something that happened on the node.
///
/// @param atMs Unix time
/// @param text a sentence for people
public record HistoryEvent(long atMs, Kind kind, String text) {

    /// What it is about. Names stand in files: they stay.
    public enum Kind {
        /// The process began or ended.
        NODE,
        /// Publishers were held back, or go on.
        ALARM,
        /// A raft group went out of service or came back.
        RAFT_GROUP,
        /// Instances came or went.
        REGISTRY,
        /// Evictions are held, or are not any more.
        PROTECTION
    }
}
