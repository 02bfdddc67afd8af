package io.mainstay.server.command;

import io.mainstay.server.config.NodeConfig;
import io.mainstay.server.node.StartedNode;

import java.io.IOException;

/// Starts a node and returns when all its heads (protocol listeners) accept connections.
@FunctionalInterface
public interface NodeStarter {

    /// @throws IOException with a user-facing message, for example if a port is in use, another
    ///     node owns the directory, or the journal is corrupt
    StartedNode start(NodeConfig config) throws IOException;
}
