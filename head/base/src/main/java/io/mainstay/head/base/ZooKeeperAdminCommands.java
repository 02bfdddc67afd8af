package io.mainstay.head.base;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Map;

/// What ZooKeeper's admin server answers by HTTP. Offered by the head that speaks its protocol.
public interface ZooKeeperAdminCommands {

    /// The full names of all commands, in order.
    List<String> names();

    /// @param name full, or the word of four letters
    /// @return values as texts, numbers, booleans, lists and maps; `null`: there is no such command
    @Nullable Map<String, @Nullable Object> execute(String name);

    /// Address of the client that has a session at this node; empty: there is none.
    String clientAddress(long session);
}
