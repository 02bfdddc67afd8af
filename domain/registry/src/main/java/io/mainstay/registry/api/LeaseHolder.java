package io.mainstay.registry.api;

/// The holder of a lease: the node that receives the instance's heartbeats and, for a streaming
/// client, its session. The instance is evicted when that session ends.
///
/// @param node raft id of the node that the client is connected to; 0 if unknown, which the
///     registry treats as the node that received the call
/// @param session session id, unique on that node; empty for an instance that sends its own
///     heartbeats
public record LeaseHolder(int node, String session) {

    /// The holder for an instance that sends its own heartbeats, without a session.
    public static final LeaseHolder NONE = new LeaseHolder(0, "");
}
