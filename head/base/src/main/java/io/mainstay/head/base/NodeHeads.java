package io.mainstay.head.base;

import java.util.List;

/// The heads of a node, in start order. Thread-safe; never blocks.
public interface NodeHeads {

    /// Includes those that are off here. They may run on other nodes.
    List<HeadFactory> all();

    /// Returns those that are started now.
    List<HeadFactory> running();

    /// See [Head#endpointsWithoutLogin].
    List<String> endpointsWithoutLogin();
}
