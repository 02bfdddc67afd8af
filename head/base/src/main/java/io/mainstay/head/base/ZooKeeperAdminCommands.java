package io.mainstay.head.base;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Map;

/// The commands of ZooKeeper's HTTP AdminServer. Implemented by the ZooKeeper head.
public interface ZooKeeperAdminCommands {

    /// Returns the sorted full names of all commands.
    List<String> names();

    /// @param name the full name or the four-letter alias
    /// @param namespace selects the znodes, sessions, watches and connections
    /// @return strings, numbers, booleans, lists and maps by name, or `null` for an unknown command
    @Nullable Map<String, @Nullable Object> execute(String name, String namespace);

    /// Returns the address of the session's client, or an empty string if it is not connected to
    /// this node.
    String clientAddress(long session);
}
