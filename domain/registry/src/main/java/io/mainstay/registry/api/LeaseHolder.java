package io.mainstay.registry.api;

/// Who holds a lease: the node that hears the instance, and the session of a streaming client, whose end is the end of the instance.
///
/// @param node raft id of the node where the client is connected; 0 where it is not known, and for the registry the node that is told
/// @param session unique there; empty of an instance that beats by itself
public record LeaseHolder(int node, String session) {

    /// Of an instance that beats by itself.
    public static final LeaseHolder NONE = new LeaseHolder(0, "");
}
