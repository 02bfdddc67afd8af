package io.mainstay.kernel.group.replica;

import io.mainstay.kernel.group.LargeCommands;
import io.mainstay.kernel.group.transport.HoldRules;
import io.mainstay.kernel.journal.Journal;
import io.mainstay.platform.Clock;

/// The identity of a raft group's local replica and the node services that it uses. Any thread.
public interface GroupContext {

    int id();

    /// Returns the group's name, for logs and messages.
    String name();

    /// Returns this node's raft id.
    int nodeId();

    Clock clock();

    /// Returns the journal, which all groups of this node share.
    Journal journal();

    HoldRules rules();

    LargeCommands largeCommands();

    /// Returns the name of a node for logs and messages.
    String displayName(int node);
}
