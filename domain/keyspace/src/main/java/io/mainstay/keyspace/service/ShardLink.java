package io.mainstay.keyspace.service;

/// The connection of a [RoutingSession] to one raft group, on this node or another. Confined to the
/// session's event loop.
interface ShardLink {
    interface Client {
        /// May be called during [ShardLink#send].
        void onEvent(ShardEvent event);

        /// Whether it takes more replies. After false, it must call [ShardLink#resume].
        boolean isWritable();

        /// Whether it is on another node.
        default boolean isRemote() {
            return false;
        }
    }

    void send(ShardRequest request);

    void resume();
}
